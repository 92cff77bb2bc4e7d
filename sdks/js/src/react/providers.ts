import { createContext, createElement, type ReactNode, useContext, useState } from 'react';
import { type Ditto, type InitOptions, init } from '../index.ts';
import { EagerInstances, type Instances, LazyInstances, type Lookup, PENDING } from './instances.ts';
import { useLatest, useOutcome, useSource } from './source.ts';

const InstancesContext = createContext<Instances | undefined>(undefined);

export interface ProviderState {
  loading: boolean;
  error?: Error;
}

export type RenderFunction = (state: ProviderState) => ReactNode;

interface CommonProps {
  /** Passed to `init` before any `setup` runs. */
  initOptions?: InitOptions;
  render?: RenderFunction;
  /** Used if there is no `render`. */
  children?: RenderFunction | ReactNode;
}

export interface DittoSetupProviderProps extends CommonProps {
  /** Runs once, also in strict mode. The provider does not close the instances. */
  setup: () => Ditto | Ditto[] | Promise<Ditto | Ditto[]>;
}

export interface DittoLazyProviderProps extends CommonProps {
  /** Runs when a hook first names this persistence directory. `null` opens nothing. */
  setup: (appPath: string) => Promise<Ditto | null>;
}

/** Opens the databases of the hooks below it. */
export function DittoProvider(props: DittoSetupProviderProps): ReactNode {
  const latest = useLatest(props);
  const [instances] = useState(
    () => new EagerInstances(() => init(latest.current.initOptions).then(() => latest.current.setup())),
  );
  const lookup = useOutcome(instances, () => instances.load());
  return provide(instances, props, lookup ?? instances.peek());
}

/** Opens each database when a hook first asks for it. Its own state is that of loading the engine. */
export function DittoLazyProvider(props: DittoLazyProviderProps): ReactNode {
  const latest = useLatest(props);
  const loadEngine = () => init(latest.current.initOptions);
  const [instances] = useState(() => new LazyInstances((path) => loadEngine().then(() => latest.current.setup(path))));
  const state = useOutcome<ProviderState>(instances, () =>
    loadEngine().then(
      () => ({ loading: false }),
      (error) => ({ loading: false, error }),
    ),
  );
  return provide(instances, props, state ?? PENDING);
}

function provide(instances: Instances, { render, children }: CommonProps, { loading, error }: ProviderState) {
  const content = render ?? children;
  const shown = typeof content === 'function' ? content({ loading, error }) : content;
  return createElement(InstancesContext.Provider, { value: instances }, shown);
}

export function useInstances(): Instances {
  const instances = useContext(InstancesContext);
  if (!instances) {
    throw new Error('The hooks of @ibid/sdk/react-ditto need its DittoProvider or DittoLazyProvider above them');
  }
  return instances;
}

export interface DittoHookProps extends ProviderState {
  /** As in Ditto's types, it needs no check for null, although it is null while `loading` and after an `error`. */
  ditto: Ditto;
}

/** The instance with this persistence directory, or else the provider's first. */
export function useDitto(path?: string): DittoHookProps {
  const instances = useInstances();
  const known = instances.peek(path);
  const loaded = useSource<Lookup>(instances, String(path), (publish) => {
    if (known.loading) {
      instances.load(path).then(publish);
    }
  });
  const { ditto = null, loading, error } = known.loading ? (loaded ?? known) : known;
  return { ditto: ditto as Ditto, loading, error };
}
