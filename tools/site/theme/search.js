// Lists the sections that contain words of the query. Options and URLs, like --drain-limit and script://, are literal.
"use strict";
/* global SECTIONS */
const SHOWN = 50, BEFORE = 80, AFTER = 160;
const LONG = 2000; // characters. In a longer section, each occurrence of a word counts less
const FACTORS = { guide: 1.5, reference: 1, development: 0.3 };
const FILLERS = new Set("a an and are can do does for from how i in is it my of on the to what when with".split(" "));
const input = document.querySelector("input[name=q]");

// A plain word matches the start of a word, with another ending too, and with or without hyphens: "rollouts" finds "roll-out".
function pattern(word) {
	if (!/^[a-z]+(-[a-z]+)*$/.test(word))
		return word.replace(/[^\w-]/g, "\\$&");
	const whole = word.length < 4 || word.includes("-"); // or "keep-alive" would find "keepalived"
	const stem = word.replaceAll("-", "").replace(whole ? /(?<=.{4})s$/ : /(?<=.{4})(ing|ed|es|e|s)$/, "");

	return "\\b" + [...stem].join("-?") + (!whole ? "\\w*" : word.length > 2 ? "s?\\b" : "\\b");
}

// The whole query, and then its words.
function terms(query) {
	const all = query.toLowerCase().match(/[^\s"?]+/g) ?? [];
	const words = all.filter(word => !FILLERS.has(word));

	return [all, ...(words.length ? words : all).map(word => [word])].map(part => RegExp(part.map(pattern).join(" "), "gi"));
}

// Each missing word leaves a quarter of the score. A heading counts most, above all a short one.
// The whole query counts like one more word.
// A guide comes before a reference page that fits as well. A developers' page has to fit much better than both.
function score(section, [whole, ...words]) {
	const count = (text, term) => text.match(term)?.length ?? 0;
	const heading = 4 + 2 / section.title.split(" ").length;
	const points = term => heading * (count(section.title, term) > 0) + 2 * (count(section.page, term) > 0) +
		Math.log2(1 + count(section.text, term) / Math.max(1, section.text.length / LONG));
	const missing = words.filter(word => !points(word)).length;

	return FACTORS[section.kind] * words.reduce((sum, word) => sum + points(word), points(whole)) / 4 ** missing;
}

function element(tag, ...children) {
	const made = document.createElement(tag);

	made.append(...children);
	return made;
}

function excerpt(text, words) {
	const [first] = words.flatMap(word => [...text.matchAll(word)]);
	const start = first?.index ?? 0, end = start + (first?.[0].length ?? 0);
	const before = start > BEFORE ? text.slice(start - BEFORE, start).replace(/^\S*/, "…") : text.slice(0, start);
	const after = text.length > end + AFTER ? text.slice(end, end + AFTER).replace(/\S*$/, "…") : text.slice(end);

	return element("p", before, element("mark", text.slice(start, end)), after);
}

function result(section, words) {
	const link = element("a", section.page === section.title ? section.page : `${section.page} › ${section.title}`);

	link.href = section.location;
	return element("article", link, excerpt(section.text, words));
}

function search() {
	const words = /[^\s"?]/.test(input.value) ? terms(input.value) : null;
	const found = words ? SECTIONS.map(section => ({ ...section, score: score(section, words) })).filter(s => s.score) : [];
	const best = found.sort((a, b) => b.score - a.score).slice(0, SHOWN);
	const count = `Sections found: ${found.length}.` + (found.length > SHOWN ? ` These are the best ${SHOWN}.` : "");

	document.getElementById("count").textContent = words ? count : "Type a word, an option or a problem's reason.";
	document.getElementById("results").replaceChildren(...best.map(section => result(section, words)));
}

input.value = new URLSearchParams(location.search).get("q") ?? "";
input.addEventListener("input", () => {
	search();
	history.replaceState(null, "", "?" + new URLSearchParams({ q: input.value }));
});
search();
