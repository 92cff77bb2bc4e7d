import { type Ditto, DittoError, Logger } from '../index.ts';
import { copyData, type Fields, isPlainObject, isSameData } from '../plain-data.ts';
import type { UserEpoch } from '../user-epochs.ts';
import { type Changes, FieldEdits } from './field-edits.ts';
import { focusedEditor } from './focus.ts';
import { keyOf } from './key.ts';
import { LiveSource, observeRows, type SourceRequest, type Stop } from './source.ts';
import type { DraftActions, DraftOptions, DraftState, UnappliedEdit } from './types.ts';
import { UnloadGuard } from './unload-guard.ts';

const NO_EDITS: readonly UnappliedEdit[] = Object.freeze([]);
const EMPTY = {
  data: undefined,
  stored: undefined,
  isMissing: false,
  isDirty: false,
  isSaving: false,
  unapplied: NO_EDITS,
};

export function draftRequest(
  ditto: Ditto | null,
  collection: string,
  id: unknown,
  options: DraftOptions<Fields> = {},
): SourceRequest<DraftSource> {
  return {
    ditto,
    key: keyOf(collection, id),
    create: () => new DraftSource(ditto, collection, id, options),
    update: (source) => source.configure(options),
  };
}

/** One user's edits of one document. Its saves run one at a time, and continue after the source has stopped. */
export class DraftSource extends LiveSource<DraftState<Fields>> {
  /** The collection's name, quoted for DQL. */
  readonly #collection: string;
  readonly #id: unknown;
  #options: DraftOptions<Fields>;
  #edits = new FieldEdits();
  /** The latest version, and for whom it was read. It outlasts a deletion, so that the form can still show its edits. */
  #latest: { document: Fields; epoch: UserEpoch | undefined } | undefined;
  #isMissing = false;
  /** Whether `#latest` may lack a completed save. Showing it would then take typed characters back. */
  #isBehind = false;
  #inFlight: Changes | undefined;
  /** The last save in the queue. At most one is in flight, and at most one waits. */
  #lastSave = Promise.resolve(true);
  /** The save that waits, with the fields as they were at the latest request to save. */
  #waiting: { values: Fields } | undefined;
  /** The assignments to a mutable copy of `shown` that are not recorded yet. */
  #assignments: { shown: Fields; editor: Element | undefined; readCopy(): Fields } | undefined;
  #unapplied = NO_EDITS;
  readonly #unloadGuard = new UnloadGuard();
  #readError: DittoError | undefined;
  #saveError: DittoError | undefined;

  constructor(ditto: Ditto | null, collection: string, id: unknown, options: DraftOptions<Fields>) {
    super(id == null ? null : ditto, { ...EMPTY, isLoading: id != null });
    this.#collection = `\`${collection.replaceAll('`', '``')}\``;
    this.#id = copyData(id);
    this.#options = options;
    // After a change of the id, the app may still have the former row.
    if (options.initial && id != null && isSameData(options.initial._id, id)) {
      this.#onDocument(copyData(options.initial));
    }
  }

  configure(options: DraftOptions<Fields>): void {
    this.#options = options;
  }

  readonly actions: DraftActions<Fields> = {
    set: (field, value) => {
      if (typeof field === 'object' || typeof value === 'function') {
        throw new DittoError(
          'validation/invalid',
          "A draft's set takes a field's name and a value. Otherwise call edit",
        );
      }
      this.#replace({ ...this.getState().data, [field]: value });
    },
    edit: (change) => {
      const copy = copyData(this.#requireData());
      const result: unknown = change(copy);
      if (result instanceof Promise) {
        throw new DittoError('validation/invalid', "A draft's edit must be synchronous. Await before you call edit");
      }
      const isOtherCopy = result !== copy && isPlainObject(result) && isSameData(result._id, this.#id);
      if (isOtherCopy && isSameData(copy, this.#requireData())) {
        throw new DittoError(
          'validation/invalid',
          "A draft's edit must change its argument, and not return a new document",
        );
      }
      this.#replace(copy);
    },
    save: () => this.#enqueueSave(),
    discard: () => {
      this.#edits.revert({ ...this.#inFlight?.edited, ...this.#waiting?.values });
      this.#unapplied = NO_EDITS;
      this.#saveError = undefined;
      this.#refresh();
    },
  };

  get hasUnrecordedAssignments(): boolean {
    return this.#assignments !== undefined;
  }

  /** Records a mutable copy of `data` in a microtask, so that all assignments of one event cost one copy and one comparison. */
  recordLater(readCopy: () => Fields): void {
    if (!this.#assignments) {
      this.#assignments = { shown: this.#requireData(), editor: focusedEditor(), readCopy };
      const save = Promise.resolve().then(() => {
        this.recordAssignments();
        return this.#lastSave;
      });
      this.ditto?.store.saves.add(save);
    }
  }

  recordAssignments(): void {
    if (this.#assignments) {
      const { shown, editor, readCopy } = this.#assignments;
      const copy = readCopy();
      this.#assignments = undefined;
      this.#record(shown, copy, editor === focusedEditor() ? editor : undefined);
    }
  }

  #replace(next: Fields): void {
    this.#record(this.#requireData(), next, focusedEditor());
  }

  /** Records each field in which the next document differs from the shown one. */
  #record(shown: Fields, next: Fields, editor: Element | undefined): void {
    if (!this.#edits.record(shown, copyData(next), editor)) {
      return; // otherwise an effect that assigns a derived value would run forever
    }
    editor?.addEventListener('blur', this.#onBlur, { once: true });
    if (this.#options.autoSave ?? true) {
      this.#enqueueSave();
    } else {
      this.#refresh();
    }
  }

  protected override observe(ditto: Ditto): Stop {
    const query = `SELECT * FROM ${this.#collection} WHERE _id = :id`;
    const onError = (error: DittoError) => {
      this.#readError = error;
      this.#refresh();
    };
    return observeRows<Fields>(ditto, query, { id: this.#id }, ([document]) => this.#onDocument(document), onError);
  }

  protected override onUserChange(hasLeft: boolean): void {
    if (hasLeft) {
      this.#dropUserData();
      this.#refresh();
    }
    this.restart();
  }

  /** Leaving is how many forms cancel, so it is no error. A cleanup may still save, and React may start the source again. */
  protected override onStop(): void {
    this.#guardUnload();
    queueMicrotask(async () => {
      await this.#lastSave;
      const unsaved = this.#edits.unsaved();
      if (unsaved && !this.isRunning) {
        const fields = Object.keys(unsaved.edited).join(', ');
        Logger.warning(`A draft of ${this.#collection} was left without saving ${fields}. Call save or discard first`);
      }
    });
  }

  #requireData(): Fields {
    const { data } = this.getState();
    if (!data) {
      const message = `The draft has no document of ${this.#collection} to edit. Show the form only while it has data`;
      throw new DittoError('validation/invalid', message);
    }
    return data;
  }

  readonly #onBlur = ({ currentTarget }: Event) => {
    this.#edits.blur(currentTarget);
    // Chromium also sends the event while a framework removes the input, when no state may change.
    queueMicrotask(() => this.#refresh());
  };

  #onDocument(document: Fields | undefined): void {
    if (document) {
      this.#latest = { document, epoch: this.epoch };
    } else if (this.#latest && this.#latest.epoch !== this.epoch) {
      this.#dropUserData();
    }
    this.#isMissing = !document;
    this.#isBehind = false;
    this.#readError = undefined;
    this.#refresh();
  }

  /** The next user must neither see the edits nor become their author. */
  #dropUserData(): void {
    this.recordAssignments();
    if (this.#inFlight) {
      this.#edits.acknowledge(this.#inFlight); // that save reports its own failure
    }
    const unsaved = this.#edits.unsaved();
    this.#edits = new FieldEdits();
    this.#inFlight = undefined;
    this.#latest = undefined;
    this.#unapplied = NO_EDITS;
    this.#waiting = undefined;
    this.#saveError = undefined;
    if (unsaved) {
      this.#saveError = new DittoError('query/permission-denied', 'The user left before the edits were saved');
      this.#report(this.#saveError, unsaved.edited);
    }
  }

  /** A save starts in a microtask at the earliest, so the edits of one event become one write. */
  #enqueueSave(): Promise<boolean> {
    const values = this.#edits.values();
    if (this.#waiting) {
      this.#waiting.values = values;
    } else {
      const waiting = { values };
      this.#waiting = waiting;
      this.#lastSave = this.#lastSave.then(() => {
        this.followUser();
        return this.#waiting === waiting && this.#save(waiting.values);
      });
      this.ditto?.store.saves.add(this.#lastSave);
    }
    this.#refresh();
    return this.#lastSave;
  }

  async #save(values: Fields): Promise<boolean> {
    const edits = this.#edits;
    const changes = edits.unsaved(values);
    let error: DittoError | undefined;
    let unapplied = NO_EDITS;
    this.#waiting = undefined;
    this.#inFlight = changes;
    if (changes) {
      try {
        unapplied = await this.#write(changes);
        edits.acknowledge(changes);
        this.#isBehind = true;
        if (!this.ditto?.isClosed) {
          this.restart();
        }
      } catch (thrown) {
        error = this.#forUser(thrown as DittoError);
        this.#report(error, changes.edited);
      }
      if (unapplied.length > 0) {
        const paths = unapplied.map(({ path, reason }) => `${path.join('.')} was ${reason}`).join(', ');
        error = new DittoError('query/execution', `Some edits were not saved, because meanwhile ${paths}`);
        const fields = Object.entries(changes.edited).filter(([name]) =>
          unapplied.some(({ path }) => path[0] === name),
        );
        this.#report(error, Object.fromEntries(fields));
      }
    }
    const isSameUser = edits === this.#edits;
    if (isSameUser) {
      this.#inFlight = undefined;
      this.#saveError = error;
      this.#keepUnapplied(unapplied);
      this.#refresh();
    }
    return !error;
  }

  /** Forms show the message, and the engine's quotes a statement that the app has not written. */
  #forUser(error: DittoError): DittoError {
    return error.code === 'store/document-not-found'
      ? new DittoError(
          error.code,
          `The edits were not saved, because the document of ${this.#collection} was deleted or evicted`,
        )
      : error;
  }

  /** Each keystroke in a removed element reports that element again. */
  #keepUnapplied(latest: readonly UnappliedEdit[]): void {
    if (latest.length > 0) {
      const older = this.#unapplied.filter(({ path }) => !latest.some((edit) => isSameData(edit.path, path)));
      this.#unapplied = [...older, ...latest];
    }
  }

  async #write({ read, edited }: Changes): Promise<readonly UnappliedEdit[]> {
    if (!this.ditto) {
      throw new DittoError('store/closed', 'The draft has no database yet. Enable the form once it is open');
    }
    const { items } = await this.ditto.store.executeSave<{ unsaved: UnappliedEdit[] }>(
      `UPDATE ${this.#collection} APPLY CHANGES FROM :read TO :edited WHERE _id = :id RETURNING unsaved() AS unsaved`,
      { read, edited, id: this.#id },
    );
    return items.flatMap(({ value }) => value.unsaved);
  }

  #report(error: DittoError, edited: Fields): void {
    const { onError } = this.#options;
    if (onError) {
      // A handler that throws must not break the queue of saves.
      queueMicrotask(() => onError(error, edited));
    } else {
      Logger.error(`A draft of ${this.#collection} has not saved ${Object.keys(edited).join(', ')}: ${error.message}`);
    }
  }

  #refresh(): void {
    const isSaving = this.#waiting !== undefined || this.#inFlight !== undefined;
    if (!isSaving && !this.#isBehind) {
      this.#edits.releaseSaved();
    }
    const document = this.#latest?.document;
    const stored = this.#isMissing ? undefined : document;
    const data = document && !this.#edits.isEmpty ? this.#edits.overlay(document) : stored;
    const shown = this.getState().data;
    this.publish({
      data: isSameData(data, shown) ? shown : data,
      stored,
      isLoading: this.#id != null && !document && !this.#isMissing && !this.#readError,
      isMissing: this.#isMissing,
      isDirty: this.#inFlight !== undefined || this.#edits.unsaved() !== undefined,
      isSaving,
      unapplied: this.#unapplied,
      error: this.#saveError ?? this.#readError,
    });
    this.#guardUnload();
  }

  /** A form that has left the screen can lose only what it is still saving. */
  #guardUnload(): void {
    const { isDirty, isSaving, unapplied } = this.getState();
    this.#unloadGuard.setActive(this.isRunning ? isDirty || unapplied.length > 0 : isDirty && isSaving);
  }
}
