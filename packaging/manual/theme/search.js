// Finds the sections that contain every word of the query. Words match literally, so that
// a parameter, an option or a pasted message is found. packaging/manual/build writes `sections`.
"use strict";

const SHOWN = 50;
const query = document.getElementById("query");
const results = document.getElementById("search-results");
const home = document.getElementById("home").href;
const titles = new Map([...document.querySelectorAll("nav .page")].map(link => [link.href, link.text]));

// A heading counts for more than the text, and the whole phrase for more than its words.
// Of similar matches, those in the pages that everybody reads come first.
function score(section, words) {
    const title = section.title.toLowerCase(), text = section.text.toLowerCase();
    const weight = term => 5 * title.includes(term) + Math.log2(text.split(term).length);
    const weights = words.map(weight);
    const sum = weights.reduce((a, b) => a + b, 5 * words.length * weight(words.join(" ")));
    return weights.includes(0) ? 0 : sum * (/^docs\/(start|operate)\//.test(section.location) ? 1.5 : 1);
}

function element(name, ...children) {
    const made = document.createElement(name);
    made.append(...children);
    return made;
}

function excerpt(text, words) {
    const lower = text.toLowerCase();
    const term = [words.join(" "), ...words].find(word => lower.includes(word)) ?? "";
    const from = lower.indexOf(term), to = from + term.length;
    return element("p", from > 80 ? "…" : "", text.substring(from - 80, from), element("mark", text.slice(from, to)),
                   text.slice(to, to + 140), text.length > to + 140 ? "…" : "");
}

function search() {
    const words = query.value.toLowerCase().match(/\S+/g);
    results.hidden = !words;
    document.querySelector("article").hidden = !results.hidden;
    if (!words)
        return;
    const found = sections.map(section => ({...section, score: score(section, words)}))
        .filter(section => section.score > 0).sort((a, b) => b.score - a.score);
    results.replaceChildren(element("h2", `Results: ${found.length > SHOWN ? `${SHOWN} of ` : ""}${found.length}`));
    for (const section of found.slice(0, SHOWN)) {
        const href = new URL(section.location, home).href, page = titles.get(href.split("#")[0]);
        const link = element("a", page === section.title ? page : `${page} › ${section.title}`);
        link.href = href;
        results.append(link, excerpt(section.text, words));
    }
    results.scrollIntoView();
}

query.addEventListener("input", search);
// A link within this page loads nothing, so the page has to be shown again.
document.addEventListener("click", event => {
    if (event.target.closest("a") && !event.ctrlKey && !event.metaKey) {
        query.value = "";
        search();
    }
});
