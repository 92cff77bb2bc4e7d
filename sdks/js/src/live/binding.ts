// What Vue and Svelte share. Their components run once, so each property of a result is a function that a render tracks.
import type { Fields } from '../plain-data.ts';
import type { DraftSource } from './draft.ts';
import { DraftModel } from './draft-model.ts';
import type { InputDefaults } from './input-defaults.ts';
import type { LiveSource, SourceRequest, Stop } from './source.ts';
import type { DraftActions, DraftState } from './types.ts';

export const QUERY_PROPERTIES = ['data', 'isLoading', 'error'] as const;
export const DRAFT_PROPERTIES = [
  ...QUERY_PROPERTIES,
  'stored',
  'isMissing',
  'isDirty',
  'isSaving',
  'unapplied',
] as const;
export const STATUS_PROPERTIES = [
  'connection',
  'isComplete',
  'undelivered',
  'refused',
  'findings',
  'userID',
  'isLoading',
  'error',
] as const;

/** A framework's dependency tracking: `trigger` runs those renders again that have called `track`. */
export interface Signal {
  track(): void;
  trigger(): void;
}

type StateOf<S extends LiveSource<object>> = ReturnType<S['getState']>;

/** Connects a signal to the source of the latest request. Nothing runs before the first `follow`. */
export class Binding<S extends LiveSource<object>> {
  readonly signal: Signal;
  #request: SourceRequest<S>;
  #source: S;
  #unsubscribe: Stop | undefined;

  constructor(request: SourceRequest<S>, signal: Signal) {
    this.signal = signal;
    this.#request = request;
    this.#source = request.create(undefined);
  }

  get source(): S {
    return this.#source;
  }

  readonly read = <K extends keyof StateOf<S>>(name: K): StateOf<S>[K] => {
    this.signal.track();
    return (this.#source.getState() as StateOf<S>)[name];
  };

  follow(request: SourceRequest<S>): void {
    if (request.ditto !== this.#request.ditto || request.key !== this.#request.key) {
      this.stop();
      this.#source = request.create(this.#source);
    }
    this.#request = request;
    request.update?.(this.#source);
    if (!this.#unsubscribe) {
      this.#unsubscribe = this.#source.subscribe(() => this.signal.trigger());
      this.signal.trigger();
    }
  }

  stop(): void {
    this.#unsubscribe?.();
    this.#unsubscribe = undefined;
  }
}

/** Returns the actions of the binding's present draft, and a reader of its state's properties, among which `data` is mutable. */
export function bindDraft(
  binding: Binding<DraftSource>,
  defaults?: InputDefaults,
): {
  read<K extends keyof DraftState<Fields>>(name: K): DraftState<Fields>[K];
  actions: DraftActions<Fields>;
} {
  const models = new WeakMap<DraftSource, DraftModel>();
  const flushedActions = () => {
    models.get(binding.source)?.flush();
    return binding.source.actions;
  };
  return {
    read(name) {
      const model = models.get(binding.source) ?? new DraftModel(binding.source, binding.signal, defaults);
      models.set(binding.source, model);
      // A loop of assignments reads `data` for each, so that must not record them.
      if (name === 'data') {
        return model.data as DraftState<Fields>[typeof name];
      }
      model.flush();
      return binding.read(name);
    },
    actions: {
      set: (field, value) => flushedActions().set(field, value),
      edit: (change) => flushedActions().edit(change),
      save: () => flushedActions().save(),
      discard: () => flushedActions().discard(),
    },
  };
}
