// Called after each press of Tab: "on" while there is more, nothing when all had its turn, else what is wrong.
() => {
  const usable = [...document.querySelectorAll("a[href], button, input:not([type=hidden]), [tabindex]")];
  const turns = (window.turns ??= []);
  const [before, here] = [turns.at(-1), document.activeElement];
  const name = (element) => `"${(element.ariaLabel ?? element.textContent).trim()}"`;
  if (!before) {
    // why: a page refresh would replace the elements
    document.querySelector("main").removeAttribute("data-renew");
  }
  if (here === document.body || turns.includes(here)) {
    return `never reached: ${usable.filter((one) => !turns.includes(one)).map(name)}`;
  }
  turns.push(here);
  const style = getComputedStyle(here);
  if (style.outlineStyle === "none" || !parseFloat(style.outlineWidth)) {
    return `nobody sees that it is the turn of ${name(here)}`;
  }
  if (before) {
    // What is broken into several lines ends with the last one.
    const [end, start] = [[...before.getClientRects()].at(-1), here.getClientRects()[0]];
    const isBelow = start.top >= end.bottom - 1;
    const isBeside = start.left >= end.right - 1;
    const isOnLine = start.bottom > end.top && start.left >= end.left - 1;
    const isLater = before.compareDocumentPosition(here) & Node.DOCUMENT_POSITION_FOLLOWING;
    if (!isLater || !(isBelow || isBeside || isOnLine)) {
      return `${name(here)} has its turn after ${name(before)}, and stands before it`;
    }
  }
  return usable.every((one) => turns.includes(one)) ? "" : "on";
}
