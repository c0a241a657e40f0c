// Lists the sections that contain each word of the query. Words are literal, so that --drain-limit and script:// are found.
"use strict";
/* global SECTIONS */
const SHOWN = 50, BEFORE = 80, AFTER = 160;
const input = document.querySelector("input[name=q]");

// 0 if a word is missing. A heading counts most, and the whole query counts like one more word.
function score(section, words) {
	const [page, title, text] = [section.page, section.title, section.text].map(part => part.toLowerCase());
	const points = word => 4 * title.includes(word) + 2 * page.includes(word) + Math.log2(text.split(word).length);

	return words.every(points) ? words.reduce((sum, word) => sum + points(word), points(words.join(" "))) : 0;
}

function element(tag, ...children) {
	const made = document.createElement(tag);

	made.append(...children);
	return made;
}

function excerpt(text, words) {
	const word = [words.join(" "), ...words].find(each => text.toLowerCase().includes(each)) ?? "";
	const start = text.toLowerCase().indexOf(word), end = start + word.length;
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
	const words = input.value.toLowerCase().match(/[^\s"]+/g);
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
