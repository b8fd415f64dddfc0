// Finds elements with too little contrast. WCAG 2.2 AA requires 4.5 for text, 3 for large text and graphics.
() => {
  const canvas = document.createElement("canvas").getContext("2d", { willReadFrequently: true });
  const seen = (ground, color = ground, opacity = 1) => {
    canvas.clearRect(0, 0, 1, 1);
    canvas.globalAlpha = 1;
    canvas.fillStyle = ground;
    canvas.fillRect(0, 0, 1, 1);
    canvas.globalAlpha = opacity;
    canvas.fillStyle = color;
    canvas.fillRect(0, 0, 1, 1);
    return [...canvas.getImageData(0, 0, 1, 1).data];
  };
  const light = (pixel) =>
    pixel
      .slice(0, 3)
      .map((part) => part / 255)
      .map((part) => (part <= 0.04045 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4))
      .reduce((sum, part, index) => sum + part * [0.2126, 0.7152, 0.0722][index], 0);
  const contrast = (color, ground, opacity) => {
    const [one, other] = [light(seen(ground, color, opacity)), light(seen(ground))].sort((a, b) => b - a);
    return (one + 0.05) / (other + 0.05);
  };
  const behind = (element) => {
    const color = getComputedStyle(element).backgroundColor;
    return seen(color)[3] > 0 || !element.parentElement ? color : behind(element.parentElement);
  };
  const faint = [];
  const judge = (what, wanted, found) => found >= wanted || faint.push(`${what}: ${found.toFixed(2)}`);

  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  let read = 0;
  while (texts.nextNode()) {
    const element = texts.currentNode.parentElement;
    const text = texts.currentNode.textContent.trim();
    if (!text || element.closest("script, title")) continue;
    read++;
    const style = getComputedStyle(element);
    const size = parseFloat(style.fontSize);
    const wanted = size >= 24 || (size >= 18.66 && style.fontWeight >= 700) ? 3 : 4.5;
    judge(text, wanted, contrast(element.closest("svg") ? style.fill : style.color, behind(element)));
  }

  // Grid lines and the area below a curve are decorative.
  const drawn = "svg :is(circle, line, path, polygon, polyline, rect):not(.grid, .trend polygon)";
  for (const shape of document.querySelectorAll(drawn)) {
    const style = getComputedStyle(shape);
    // A symbol is drawn on the preceding shape, if that is filled.
    const before = shape.previousElementSibling;
    const under = before?.matches("circle, path, rect") ? getComputedStyle(before).fill : "none";
    const ground = under === "none" ? behind(shape) : under;
    const paints = [style.stroke, shape.matches("line") ? "none" : style.fill].filter((paint) => paint !== "none");
    judge(shape.outerHTML, 3, Math.max(...paints.map((paint) => contrast(paint, ground, style.opacity))));
  }

  // Every bar of a night has the colour of one of these.
  for (const bar of document.querySelectorAll(".legend i")) {
    const style = getComputedStyle(bar);
    const color = /rgba?\([^)]*\)/.exec(style.backgroundImage)?.[0] ?? style.backgroundColor;
    judge(`the bar of ${bar.className}`, 3, contrast(color, behind(bar.parentElement), style.opacity));
  }

  // The stale-page notice that the style sheet adds above the page.
  const banner = getComputedStyle(document.body, "::before");
  if (banner.content.includes('"')) {
    judge(banner.content, 4.5, contrast(banner.color, banner.backgroundColor));
  }

  return read > 3 ? faint : ["no text was found"];
}
