/**
 * Distinguishes a long task from a paused worker, neither of which responds to messages. A working engine keeps calling
 * its host: a statement reads the clock, and a commit uses the files.
 */

const REPORT_MS = 1_000;

let report: ((seconds: number) => void) | undefined;
let task: { reportedAt: number; reports: number } | undefined;

/** Calls the listener once a second from within each long task. */
export function observeLongTasks(listener: (seconds: number) => void): void {
  report = listener;
}

export function noteProgress(now = performance.now()): void {
  if (!report) {
    return;
  }
  if (!task) {
    task = { reportedAt: now, reports: 0 };
    queueMicrotask(() => {
      task = undefined;
    });
  } else if (now - task.reportedAt >= REPORT_MS) {
    task.reportedAt = now;
    report((++task.reports * REPORT_MS) / 1000);
  }
}
