import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { browsers, launch, serve, temporaryFolder, until } from '../support/harness.mjs';
import { awaitTexts, copyExample, runTool } from '../support/react-project.mjs';
import { startServer } from '../support/server.mjs';

/** Types into the fields of the form with this label, and submits it. */
async function fill({ page }, label, ...texts) {
  const form = await page.waitForSelector(`form[aria-label="${label}"]:has(button:enabled)`);
  await form.evaluate((element) => element.closest('details:not([open])')?.querySelector('summary').click());
  const inputs = await form.$$('input');
  for (const [index, text] of texts.entries()) {
    await inputs[index].type(text);
  }
  await form.evaluate((element) => element.requestSubmit());
}

async function addNoteOffline(tab, text) {
  await toggleSync(tab);
  await awaitTexts(tab, '[role=status]', 'Offline');
  const path = join(temporaryFolder(), 'photo.png');
  writeFileSync(path, await tab.page.screenshot());
  await (await tab.page.waitForSelector('[type=file]')).uploadFile(path);
  await fill(tab, 'Add note', text);
  await awaitTexts(tab, '.note:last-of-type', `bob: ${text}`);
}

async function changeUser(tab, user, status = 'Online') {
  await fill(tab, 'Sign out');
  await fill(tab, 'Sign in', user);
  await awaitTexts(tab, 'h1, [role=status]', `Jobs of ${user}`, status);
}

/** Scrolls first, because the header may cover the control. */
async function press({ page }, selector) {
  const control = await page.waitForSelector(selector);
  await control.evaluate((element) => element.scrollIntoView({ block: 'center' }));
  await page.locator(selector).click();
}

async function append({ page }, label, text) {
  const input = await page.waitForSelector(`input[aria-label="${label}"]`);
  await input.press('End');
  await input.type(text);
}

const tick = (tab, position) => press(tab, `li:nth-child(${position}) [type=checkbox]`);
const moveUp = (tab, text) => press(tab, `[aria-label="Move ${text} up"]`);

/** A ticked item begins with a check mark. */
async function awaitItems(tab, ...texts) {
  const plain = (text) => text.replace('✓ ', '');
  await awaitTexts(tab, 'li bdi', ...texts.map(plain));
  await awaitTexts(tab, 'li :checked + bdi', ...texts.filter((text) => text.startsWith('✓')).map(plain));
}

const awaitEdits = (tab, ...texts) =>
  until(async () => {
    const shown = await tab.page.$$eval('.edit', (edits) => edits.map((edit) => edit.textContent));
    return texts.every((text) => shown.includes(text));
  });
const toggleSync = (tab) => press(tab, '[role=switch]');
const awaitPhoto = (tab, within) =>
  until(() => tab.page.$$eval(`${within} img`, (images) => images.some((image) => image.naturalWidth > 0)));

test('examples/inspections follows its README in two browsers', { skip: browsers.length === 0 }, async (t) => {
  const root = copyExample('inspections');
  const read = (name) => readFileSync(join(root, name), 'utf8');
  const server = await startServer(t, { database: 'notes', permissions: JSON.parse(read('permissions.json')) });
  const [, schema] = /^ibid serve .* --schema (\S+)/m.exec(read('README.md'));
  await server.execute('ALTER SYSTEM SET schema = :text', { text: read(schema) });
  const [, command, script] = /^ibid (\w+) --url .* < (\S+)$/m.exec(read('README.md'));
  await server.runCommand(command, read(script));
  runTool(root, ['vite', 'build', '--base', './'], { VITE_SERVER: server.url });
  const url = `${await serve(t, { root })}/dist/`;
  const office = await (await launch(t, browsers.at(-1))).tab(url);
  const tabletBrowser = await launch(t, browsers[0]);
  const tablet = await tabletBrowser.tab(url);
  await fill(office, 'Sign in', 'ann');
  await fill(tablet, 'Sign in', 'bob');

  async function reassign(assignee) {
    await fill(office, 'Re-assign', assignee);
    await until(async () => (await server.execute('SELECT assignee FROM jobs'))[0].assignee === assignee);
  }

  await t.test("a team's job reaches its member", async () => {
    await fill(office, 'Add job', 'Boiler', 'Acme/North ');
    await awaitTexts(tablet, 'h2, article button', 'Boiler', 'Add item', 'Add note');
  });

  await t.test('two people extend and reorder a checklist, one of them offline', async () => {
    for (const text of ['valve', 'pipe', 'flue']) {
      await fill(office, 'Add item', text);
    }
    await awaitItems(tablet, 'valve', 'pipe', 'flue');
    await toggleSync(tablet);
    await awaitTexts(tablet, '[role=status]', 'Offline');

    await moveUp(tablet, 'pipe');
    await fill(tablet, 'Add item', 'meter');
    await awaitItems(tablet, 'pipe', 'valve', 'flue', 'meter');
    await tick(office, 2);
    await fill(office, 'Add item', 'pump');
    await moveUp(office, 'pump');
    await awaitItems(office, 'valve', '✓ pipe', 'pump', 'flue');

    await toggleSync(tablet);
    for (const tab of [office, tablet]) {
      await awaitItems(tab, '✓ pipe', 'valve', 'pump', 'flue', 'meter');
    }
  });

  await t.test('a save keeps what has arrived while its form was open', async () => {
    await press(office, 'button::-p-text(Edit items)');
    const valve = await office.page.waitForSelector('input[aria-label="Item 2"]');
    await valve.press('Home');
    await valve.type('ga');
    await tick(tablet, 2);
    await fill(tablet, 'Add item', 'seal');
    await awaitTexts(office, '.row h3', 'Checklist · 2 of 6 done');

    await office.page.keyboard.type('s ');
    await fill(office, 'Save items');
    for (const tab of [office, tablet]) {
      await awaitItems(tab, '✓ pipe', '✓ gas valve', 'pump', 'flue', 'meter', 'seal');
    }
  });

  await t.test('a save keeps an unseen rewording, and offers that of a removed item', async () => {
    await fill(office, 'Add item', 'cap');
    await awaitTexts(tablet, '.row h3', 'Checklist · 2 of 7 done');
    await press(office, 'button::-p-text(Edit items)');
    await append(office, 'Item 4', 's');
    await append(office, 'Item 7', 's');
    await press(tablet, '[aria-label="Remove cap"]');
    await press(tablet, 'button::-p-text(Edit items)');
    await append(tablet, 'Item 4', ' gas');
    await fill(tablet, 'Save items');
    await until(async () => JSON.stringify(await server.execute('SELECT * FROM checklists')).includes('flue gas'));
    await fill(office, 'Save items');
    await awaitTexts(office, '.unsent bdi', 'caps');
    await fill(office, 'Discard the text');

    await office.page.waitForSelector('.conflict');
    await press(office, '.conflict button:last-child');
    await awaitTexts(office, '.conflict, .unsent');
    await press(office, 'button::-p-text(Edit items)');
    const flue = await office.page.waitForSelector('input[aria-label="Item 4"]');
    await flue.evaluate((input) => input.select());
    await flue.type('flue');
    await fill(office, 'Save items');
    await awaitItems(tablet, '✓ pipe', '✓ gas valve', 'pump', 'flue', 'meter', 'seal');
  });

  await t.test('a double click removes one item, which can be undone', async () => {
    await (await office.page.waitForSelector('[aria-label="Remove pipe"]')).click({ count: 2, delay: 150 });
    await awaitItems(tablet, '✓ gas valve', 'pump', 'flue', 'meter', 'seal');
    await press(office, '.removed button');
    await awaitItems(tablet, '✓ pipe', '✓ gas valve', 'pump', 'flue', 'meter', 'seal');
  });

  await t.test('a text file is no photo', async () => {
    const path = join(temporaryFolder(), 'text.png');
    writeFileSync(path, 'text');
    await (await tablet.page.waitForSelector('[type=file]')).uploadFile(path);
    await fill(tablet, 'Add note', 'Half a thought');
    await awaitTexts(tablet, '[role=alert]', 'text.png is not a photo that this browser can show.');
  });

  await t.test('typed text outlasts a reload and the loss of its job', async () => {
    await tablet.reload();
    const note = await tablet.page.waitForSelector('[aria-label="New note"]');
    await until(() => note.evaluate(({ value }) => value === 'Half a thought'));
    await reassign('sam');
    await awaitTexts(tablet, 'h2, .unsent bdi', 'Half a thought');
    await fill(tablet, 'Discard the text');
    await reassign('acme/north');
    await awaitTexts(tablet, 'h2, .unsent', 'Boiler');
  });

  await t.test('every tab follows the switch and the user, and signing out warns of undelivered work', async () => {
    await addNoteOffline(tablet, 'The valve leaks');
    const second = await tabletBrowser.tab(url);
    await awaitTexts(second, 'h1, [role=status]', 'Jobs of bob', 'Offline · 2 not synced');
    assert.equal(await second.page.$eval('[role=switch]', ({ checked }) => checked), false);
    await fill(second, 'Sign out');
    await fill(second, 'Sign out anyway');
    await awaitTexts(tablet, 'h1', 'Inspections');
    await fill(second, 'Sign in', 'kim');
    await awaitTexts(tablet, 'h1, h2, [role=status]', 'Jobs of kim', 'Online');
    assert.doesNotMatch(await tablet.page.$eval('main', ({ textContent }) => textContent), /bob|DELETE/);
    await second.close();
    await tablet.page.bringToFront();
    await changeUser(tablet, 'bob');
    await awaitTexts(office, '.note', 'bob: The valve leaks');
    await server.execute('DELETE FROM notes WHERE true');
    await awaitTexts(tablet, '.note');
  });

  await t.test('the offline work of the former assignee arrives', async () => {
    await addNoteOffline(tablet, 'The valve leaks');
    await reassign('sam');
    await toggleSync(tablet);
    await awaitTexts(tablet, 'h2, aside, [role=status]', 'Online');
    await awaitTexts(office, '.note', 'bob: The valve leaks');
    await awaitPhoto(office, '.notes');
  });

  await t.test('only its author sees refused work, and can send it to the office', async () => {
    await reassign('bob');
    await awaitPhoto(tablet, '.notes');
    await tick(tablet, 5);
    await awaitItems(office, '✓ pipe', '✓ gas valve', 'pump', 'flue', '✓ meter', 'seal');
    await awaitTexts(tablet, '[role=status]', 'Online');
    await addNoteOffline(tablet, 'The pipe is rusty');
    await tick(tablet, 3);
    await fill(tablet, 'Add item', 'vent');
    await awaitItems(tablet, '✓ pipe', '✓ gas valve', '✓ pump', 'flue', '✓ meter', 'seal', 'vent');
    await moveUp(tablet, 'seal');
    await awaitItems(tablet, '✓ pipe', '✓ gas valve', '✓ pump', 'flue', 'seal', '✓ meter', 'vent');
    await press(tablet, '[aria-label="Remove flue"]');
    await reassign('sam');
    await reassign('acme/south');
    await toggleSync(tablet);
    await awaitPhoto(tablet, 'aside');
    await awaitEdits(tablet, 'an item (ticked)', 'an item (moved)', 'an item (removed)', 'vent');
    assert.equal((await tablet.page.$$('.edit')).length, 4);

    await changeUser(tablet, 'eve');
    await awaitTexts(tablet, 'h2, .note, main > details button', 'Add job');
    await changeUser(tablet, 'bob', 'Online · work refused');
    await fill(tablet, 'Send to the office');
    await awaitTexts(office, '.inbox .note', 'bob: The pipe is rusty');
    await awaitPhoto(office, '.inbox');
    await awaitTexts(tablet, 'aside h3', 'Not delivered to checklists');
    await fill(tablet, 'Send to the office');
    await awaitEdits(office, 'pump (ticked)', 'seal (moved)', 'flue (removed)', 'vent');
    await awaitTexts(tablet, 'aside, [role=status]', 'Online');
  });

  await t.test('a customer only reads, until the share ends', async () => {
    await changeUser(tablet, 'kim');
    await fill(office, 'Share', 'kim');
    await awaitTexts(tablet, 'h2, .note, article :is(button, input:enabled)', 'Boiler', 'bob: The valve leaks');
    await awaitPhoto(tablet, '.notes');
    await fill(office, 'End share');
    await awaitTexts(tablet, 'h2');
  });

  await t.test('a finished job leaves its inspector until it is reopened', async () => {
    await changeUser(tablet, 'sam');
    await awaitTexts(tablet, 'h2', 'Boiler');
    await fill(office, 'Finish');
    await awaitTexts(tablet, 'h2');
    await fill(office, 'Reopen');
    await awaitTexts(tablet, 'h2', 'Boiler');
  });

  await t.test('a dismissed dispatcher sees her refused change of a job, and can discard it', async () => {
    await toggleSync(office);
    await awaitTexts(office, '[role=status]', 'Offline');
    await fill(office, 'Finish');
    await server.execute("DELETE FROM staff WHERE _id.user = 'ann'");
    await toggleSync(office);
    await awaitTexts(office, 'h2, aside h3, aside button', 'Not delivered to jobs', 'Discard');
    await fill(office, 'Discard');
    await awaitTexts(office, 'aside, [role=status]', 'Online');
  });
});
