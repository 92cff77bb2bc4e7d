import type { Store } from '@ibid/sdk';

const STAFF = "SELECT _id.team, _id.user FROM staff WHERE _id.company = :company AND role != 'guest'";

/** Returns the user or the team as the staff list spells it. A job for any other name would reach nobody. */
export async function findAssignee(store: Store, company: string, typed: string): Promise<string> {
  const { items } = await store.execute<{ team: string; user: string }>(STAFF, { company });
  const names = items.flatMap(({ value }) => [value.team, value.user]);
  const name = names.includes(typed) ? typed : names.find((each) => each.toLowerCase() === typed.toLowerCase());
  if (!name) {
    throw new Error(`${company} has no user or team “${typed}”.`);
  }
  return name;
}
