import { type Ditto, type DittoError, type DQLQueryArguments, Logger } from '../index.ts';
import { isSameData } from '../plain-data.ts';
import type { UserEpoch } from '../user-epochs.ts';
import { CallFollower, type QueryCall } from './follower.ts';
import { keyOf } from './key.ts';
import { LiveSource, observeRows, type SourceRequest, type Stop } from './source.ts';
import type { QueryOptions, QueryState } from './types.ts';

const NO_ROWS = Object.freeze([]);
const DISABLED: QueryState<never> = Object.freeze({ data: NO_ROWS, isLoading: false });

export function queryRequest<T>(
  ditto: Ditto | null,
  query: string,
  args?: DQLQueryArguments,
  { enabled = true, keepPreviousData = false }: QueryOptions = {},
): SourceRequest<QuerySource<T>> {
  return {
    ditto,
    key: enabled ? keyOf(query, args) : 'disabled',
    create: (previous) => new QuerySource(ditto, { query, args }, { enabled, keepPreviousData }, previous),
  };
}

/** The rows of one query with one set of arguments. */
export class QuerySource<T> extends LiveSource<QueryState<T>> {
  readonly #follower: CallFollower;
  /** The latest rows of this source or a previous one, with the user for whom the engine selected them. */
  #latest: { rows: readonly T[]; epoch: UserEpoch | undefined } | undefined;

  constructor(
    ditto: Ditto | null,
    call: QueryCall,
    { enabled, keepPreviousData }: Required<QueryOptions>,
    previous: QuerySource<T> | undefined,
  ) {
    // React abandons a render whose state is the same object as before, even if it is of another source.
    super(enabled ? ditto : null, enabled ? Object.freeze({ data: NO_ROWS, isLoading: true }) : DISABLED);
    this.#follower = new CallFollower(call, () => this.restart());
    this.#latest = previous?.ditto === this.ditto ? previous.#latest : undefined;
    if (keepPreviousData && this.#latest && this.#latest.epoch === this.epoch) {
      this.publish({ data: this.#latest.rows, isLoading: true });
    }
  }

  /** Shows the state of a source with nearly the same call, until this one has its own result. */
  startFrom(other: QuerySource<T>): this {
    this.#latest = other.#latest;
    this.publish(other.getState());
    return this;
  }

  /** Changes the call soon, and shows the former rows meanwhile. */
  follow(call: QueryCall): void {
    this.#follower.follow(call);
  }

  protected override observe(ditto: Ditto): Stop {
    const { query, args } = this.#follower.call;
    warnOfMisplacedOptions(query, args);
    let reused: WeakMap<object, T> | undefined;
    const onRows = (selected: T[]) => {
      // From its second result on, the observer itself keeps the unchanged rows.
      reused ??= findEqualRows(selected, this.#latest?.rows ?? []);
      const rows = selected.map((row) => reused?.get(row as object) ?? row);
      this.#latest = { rows, epoch: this.epoch };
      this.#follower.onAnswer();
      const { data, isLoading, error } = this.getState();
      if (isLoading || error || rows.length !== data.length || rows.some((row, index) => row !== data[index])) {
        this.publish({ data: rows, isLoading: false });
      }
    };
    const onError = (error: DittoError) => {
      this.#latest = undefined;
      this.#follower.onAnswer();
      if (error.message !== this.getState().error?.message) {
        // An app that reads only `data` would show an empty list, and no reason.
        Logger.warning(`A live query has failed: ${error.message}`);
        this.publish({ data: NO_ROWS, isLoading: false, error });
      }
    };
    return observeRows(ditto, query, args, onRows, onError);
  }

  protected override onUserChange(hasLeft: boolean): void {
    const showsPreviousRows = this.getState().isLoading;
    super.onUserChange(hasLeft || showsPreviousRows);
  }
}

function warnOfMisplacedOptions(query: string, args: DQLQueryArguments | undefined): void {
  for (const option of ['enabled', 'keepPreviousData']) {
    if (args?.[option] !== undefined && !query.includes(option)) {
      Logger.warning(
        `useQuery ignores ${option} among the query's arguments. Call useQuery(query, args, { ${option} })`,
      );
    }
  }
}

/** Maps each row to the former row with the same content, if there is one. */
function findEqualRows<T>(rows: readonly T[], formerRows: readonly T[]): WeakMap<object, T> {
  const keyOfRow = (row: T) => keyOf('', (row as { _id?: unknown })._id ?? row);
  const candidates = new Map(formerRows.map((row) => [keyOfRow(row), row]));
  const equalRows = new WeakMap<object, T>();
  for (const row of candidates.size > 0 ? rows : []) {
    const former = candidates.get(keyOfRow(row));
    if (former && isSameData(former, row)) {
      equalRows.set(row as object, former);
      candidates.delete(keyOfRow(row));
    }
  }
  return equalRows;
}
