// Keeps a page that the browser has translated up to date.
//
// A translator replaces text nodes with nodes of its own, while Yew goes on using the old ones. So
// each of Yew's text nodes goes back into its parent, emptied. As soon as Yew changes any part of a
// sentence, the whole sentence returns to English, and the translator sees it as new text.
(() => {
  const INLINE = "a, b, code, em, i, small, span, strong";
  /** The children that Yew believes each translated element to have, in order. */
  const ownChildren = new WeakMap();
  /** The English of each text node that was emptied or refilled. */
  const english = new WeakMap();

  const isText = (node) => node.nodeType === Node.TEXT_NODE;
  const hasFont = (nodes) => [...nodes].some((node) => node.localName === "font");

  /** Yew creates no <font>, and never replaces a node in a single operation. */
  const isByTranslator = ({ addedNodes, removedNodes }) =>
    hasFont(addedNodes) ||
    hasFont(removedNodes) ||
    (addedNodes.length > 0 && [...removedNodes].some(isText));

  /** Firefox sets the page's language, takes a sentence apart, and refills the same text nodes. */
  function refillsText(records) {
    if (document.documentElement.lang === "en") return false;
    const removed = new Set(records.flatMap((record) => [...record.removedNodes]));
    return records.some(({ target }) => isText(target) && removed.has(target));
  }

  /** Returns `children` without `removed`, and with `added` in front of `next`. */
  function spliced(children, removed, added, next) {
    const kept = children.filter((child) => ![...removed].includes(child));
    kept.splice(kept.includes(next) ? kept.indexOf(next) : kept.length, 0, ...added);
    return kept;
  }

  /** Makes an element safe for Yew again after the translator's `changes` to its children. */
  function adoptTranslation(parent, changes) {
    if (!ownChildren.has(parent)) {
      const undo = (children, { addedNodes, removedNodes, nextSibling }) =>
        spliced(children, addedNodes, removedNodes, nextSibling);
      ownChildren.set(parent, changes.reduceRight(undo, [...parent.childNodes]));
    } else if (!hasFont(parent.childNodes) && changes.some((it) => hasFont(it.removedNodes))) {
      // The reader has gone back to the original.
      return restore(parent);
    }

    const displaced = ownChildren.get(parent).filter((child) => child.parentNode !== parent);
    if (!displaced.every(isText)) {
      // Yew cannot update an element that was copied or moved, so this sentence stays English.
      parent.translate = false;
      return restoreSentence(parent);
    }
    for (const text of displaced) {
      if (!english.has(text)) english.set(text, text.data);
      text.replaceWith(text.cloneNode());
      text.data = "";
      parent.append(text);
    }
  }

  /** Gives an element back the children that Yew believes it to have. */
  function restore(parent) {
    const children = ownChildren.get(parent);
    if (!children) return;
    ownChildren.delete(parent);

    // Moving an element would end its focus, so move the text around the elements.
    for (const child of [...parent.childNodes]) {
      if (isText(child) || !children.includes(child)) child.remove();
    }
    for (const [index, child] of children.entries()) {
      if (english.has(child)) child.data = english.get(child);
      english.delete(child);
      const occupant = parent.childNodes[index] ?? null;
      if (occupant !== child) parent.insertBefore(child, occupant);
    }
  }

  /** Restores all inline elements around `element`, because a translator moves words among them. */
  function restoreSentence(element) {
    const restoreWithin = (parent) => {
      restore(parent);
      for (const child of parent.children) if (child.matches(INLINE)) restoreWithin(child);
    };
    restoreWithin(element.closest(`:not(${INLINE})`) ?? element);
  }

  function followYew(records) {
    const changed = new Set();
    for (const { target, addedNodes, removedNodes, nextSibling } of records) {
      english.delete(target);
      changed.add(isText(target) ? target.parentElement : target);
      const children = ownChildren.get(target);
      if (children)
        ownChildren.set(target, spliced(children, removedNodes, addedNodes, nextSibling));
    }
    for (const element of changed) if (element) restoreSentence(element);
  }

  const app = document.getElementById("app");
  let isTranslated = false;

  /** Starts following every change of a text, which an untranslated page need not pay for. */
  function watchText() {
    isTranslated = true;
    observer.observe(app, { childList: true, subtree: true, characterDataOldValue: true });
  }

  // Yew and the translator run in different tasks, so each batch comes from only one of them.
  const observer = new MutationObserver((records) => {
    if (records.some(isByTranslator) || refillsText(records)) {
      watchText();
      for (const { target, oldValue } of records) {
        if (isText(target) && !english.has(target)) english.set(target, oldValue);
      }
      for (const parent of new Set(records.map((record) => record.target))) {
        // A system's card is not rendered by Yew.
        if (isText(parent) || parent.closest("font, system-card")) continue;
        adoptTranslation(
          parent,
          records.filter((record) => record.target === parent),
        );
      }
    } else if (isTranslated) {
      followYew(records);
    }
    // Discard the records of this script's own changes.
    observer.takeRecords();
  });
  observer.observe(app, { childList: true, subtree: true });
  new MutationObserver(watchText).observe(document.documentElement, { attributeFilter: ["lang"] });
})();
