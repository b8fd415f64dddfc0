// Called after each press of Tab: returns "on" while controls remain, nothing when all were visited, otherwise the error.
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
    // An element that wraps over several lines ends with its last line.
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
