const LIMIT_MS = 180_000;

/** Waits until `condition` gives something truthy, and returns that. */
export async function until(condition) {
  const deadline = Date.now() + LIMIT_MS;
  do {
    const value = await condition();
    if (value) {
      return value;
    }
    await new Promise((resolve) => setTimeout(resolve, 25));
  } while (Date.now() < deadline);
  throw new Error(`Waited in vain for ${condition}`);
}

/** Defines the globals of a tab. `runScenario` returns the outcome as JSON. */
export function prepareTab(sdk) {
  globalThis.until = until;
  globalThis.runScenario = async (scenario, argument) => {
    try {
      return JSON.stringify({ value: await scenario(sdk, argument) });
    } catch (thrown) {
      const { name, code, message = String(thrown), stack } = thrown ?? {};
      return JSON.stringify({ error: { name, code, message, stack } });
    }
  };
}
