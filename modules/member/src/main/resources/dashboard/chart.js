// Lines over the last hour, drawn by uPlot.

import { clock, count, micros, perSecond, size, tags, useEffect, useRef, useState } from "./lib.js";

const { div, li, p, span, strong, ul } = tags;

const STEP = 10;
const HOUR = 3600;
const HEIGHT = 150;

// How a value is written, and the units in which ticks are round.
export const BYTES = { format: size, whole: true,
  units: [" B", " KiB", " MiB", " GiB", " TiB"].map((name, i) => [1024 ** i, name]) };
export const TIME = { format: micros, whole: true, units: [[1, " µs"], [1e3, " ms"], [1e6, " s"]] };
export const NUMBER = { format: count, whole: true, units: [[1, ""]] };
export const RATE = { format: perSecond, units: [[1, ""]] };

// At most five ticks from 0 to `high` or above, 1, 2 or 5 times a power of ten apart, as [value, text].
export function ticks(high, { units, whole }) {
  const [unit, name] = units.findLast(([factor]) => factor <= high) ?? units[0];
  const top = high > 0 ? high / unit : 1;
  const least = Math.max(top / 4, whole && unit === 1 ? 1 : 0);
  const step = [1, 2, 5, 10].map((n) => n * 10 ** Math.floor(Math.log10(least))).find((n) => n >= least);
  return Array.from({ length: Math.ceil(top / step) + 1 }, (_, i) =>
    [i * step * unit, i ? (i * step).toLocaleString("en") + name : "0"]);
}

// The table that uPlot draws: a row of times, and a row for each line with null where it has no value.
function table(lines) {
  const known = lines.flatMap((line) => [...line.points.keys()]);
  const end = known.length ? Math.max(...known) : Math.round(Date.now() / 1000 / STEP) * STEP;
  const begin = Math.max(end - HOUR, Math.min(end - 60, ...known));
  const times = Array.from({ length: (end - begin) / STEP + 1 }, (_, i) => begin + i * STEP);
  return [times, ...lines.map((line) => times.map((time) => line.points.get(time) ?? null))];
}

const color = (name) => getComputedStyle(document.documentElement).getPropertyValue(name).trim();
const variable = (line) => `--line-${line.color % 7 + 1}`;

const hour = (time, seconds) => new Date(time * 1000).toLocaleTimeString([],
  { hourCycle: "h23", hour: "2-digit", minute: "2-digit", second: seconds ? "2-digit" : undefined });

// A value between two gaps has no line, so it gets a dot.
const alone = (plot, series) => plot.data[series].flatMap((value, i, all) =>
  value !== null && (all[i - 1] ?? null) === null && (all[i + 1] ?? null) === null ? [i] : []);

function options(element, lines, marks, onCursor) {
  const axis = { stroke: color("--soft"), grid: { stroke: color("--line"), width: 1 }, ticks: { show: false },
    font: "12px system-ui, sans-serif" };
  return {
    width: element.clientWidth,
    height: HEIGHT,
    padding: [8, 28, 0, 0],
    cursor: { y: false, points: { size: 6 }, drag: { x: false } },
    legend: { show: false },
    hooks: { setCursor: [(plot) => onCursor(plot.cursor.idx ?? undefined)] },
    scales: { y: { range: () => [0, marks.current.at(-1)[0]] } },
    axes: [
      { ...axis, size: 26, gap: 8, space: 72, incrs: [10, 30, 60, 120, 300, 600, 900, 1800],
        values: (_, splits, axisIndex, space, step) => splits.map((time) => hour(time, step < 60)) },
      { ...axis, size: 72, splits: () => marks.current.map(([value]) => value),
        values: () => marks.current.map(([, text]) => text) },
    ],
    series: [{}, ...lines.map((line) => ({
      stroke: color(variable(line)),
      width: 1.75,
      points: { show: false, filter: alone, size: 4, fill: color(variable(line)) },
    }))],
  };
}

// The value of each line at the cursor. Without a cursor it is the last one, with its time if the line has ended.
function legend(lines, [times, ...rows], format, cursor) {
  return ul({ class: "legend" }, lines.map((line, i) => {
    const at = cursor ?? rows[i].findLastIndex((value) => value !== null);
    const value = rows[i][at] ?? null;
    const isOld = cursor === undefined && value !== null && (line.ended || at < times.length - 3);
    return li({ key: line.name }, span({ class: "dot", style: { background: `var(${variable(line)})` } }),
      line.name, " ", strong(value === null ? "–" : format(value)), isOld && ` at ${clock(times[at] * 1000)}`);
  }), times[cursor] && li(`at ${clock(times[cursor] * 1000)}`));
}

// lines: those of history.js; unit: one of the constants above
export function Chart({ label, lines, unit }) {
  const place = useRef();
  const plot = useRef();
  const marks = useRef();
  const drawn = useRef();
  const [cursor, setCursor] = useState();
  const data = drawn.current = table(lines);
  marks.current = ticks(Math.max(0, ...data.slice(1).flat()), unit);
  useEffect(() => {
    const element = place.current;
    const draw = () => {
      plot.current?.destroy();
      plot.current = new uPlot(options(element, lines, marks, setCursor), drawn.current, element);
    };
    draw();
    const dark = matchMedia("(prefers-color-scheme: dark)");
    const resized = new ResizeObserver(() =>
      plot.current.setSize({ width: element.clientWidth, height: HEIGHT }));
    resized.observe(element);
    dark.addEventListener("change", draw);
    return () => {
      resized.disconnect();
      dark.removeEventListener("change", draw);
      plot.current.destroy();
      plot.current = undefined;
    };
  }, [lines.map((line) => line.name + line.color).join("|")]);
  useEffect(() => plot.current?.setData(drawn.current), [JSON.stringify(data)]);
  return tags.figure({ "aria-label": label },
    p({ class: "caption" }, label),
    div({ class: "chart", ref: place, role: "img",
      "aria-label": `Ticks: ${marks.current.map(([, text]) => text).join("; ")}` }),
    legend(lines, data, unit.format, cursor));
}
