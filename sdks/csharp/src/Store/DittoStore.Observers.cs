using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace IbidSDK.Store;

public sealed partial class DittoStore
{
    /// <summary>The observers that are registered and active, oldest first.</summary>
    public IReadOnlyList<DittoStoreObserver> Observers => client.Active<DittoStoreObserver>();

    /// <inheritdoc cref="RegisterObserver(string, Fields, Action{DittoQueryResult})"/>
    public DittoStoreObserver RegisterObserver(string query, Action<DittoQueryResult> storeObservationHandler) =>
        RegisterObserver(query, null, storeObservationHandler);

    /// <inheritdoc cref="RegisterObserver(string, Fields, Func{DittoQueryResult, Task})"/>
    public DittoStoreObserver RegisterObserver(string query, Func<DittoQueryResult, Task> storeObservationHandlerTask) =>
        RegisterObserver(query, null, storeObservationHandlerTask);

    /// <inheritdoc cref="RegisterObserver(string, Fields, Action{DittoQueryResult, Action})"/>
    public DittoStoreObserver RegisterObserver(string query, Action<DittoQueryResult, Action> storeObservationHandlerWithSignalNext) =>
        RegisterObserver(query, null, storeObservationHandlerWithSignalNext);

    /// <summary>Calls a handler with the result of a query, and again after each change. A slow handler skips to the newest result.</summary>
    public DittoStoreObserver RegisterObserver(string query, Fields? arguments, Action<DittoQueryResult> storeObservationHandler)
    {
        ArgumentNullException.ThrowIfNull(storeObservationHandler);
        return Register(query, arguments, withDiff: false, (result, _, signalNext) =>
        {
            storeObservationHandler(result);
            signalNext();
        });
    }

    /// <summary>Registers an observer whose next result comes once the handler's task has completed.</summary>
    public DittoStoreObserver RegisterObserver(string query, Fields? arguments, Func<DittoQueryResult, Task> storeObservationHandlerTask)
    {
        ArgumentNullException.ThrowIfNull(storeObservationHandlerTask);
        return Register(query, arguments, withDiff: false, (result, diff, signalNext) =>
            _ = Callbacks.GuardAsync($"The observer of {query}", () => storeObservationHandlerTask(result), signalNext));
    }

    /// <summary>Registers an observer whose next result comes once the app has called the handler's second parameter, or the handler has thrown.</summary>
    public DittoStoreObserver RegisterObserver(string query, Fields? arguments, Action<DittoQueryResult, Action> storeObservationHandlerWithSignalNext)
    {
        ArgumentNullException.ThrowIfNull(storeObservationHandlerWithSignalNext);
        return Register(query, arguments, withDiff: false, (result, _, signalNext) => storeObservationHandlerWithSignalNext(result, signalNext));
    }

    /// <summary>Registers an observer whose handler also gets the changes since its last result.</summary>
    public DittoStoreObserver RegisterObserverWithDiff(string query, Fields? arguments, Action<DittoQueryResult, DittoDiff> handler)
    {
        ArgumentNullException.ThrowIfNull(handler);
        return Register(query, arguments, withDiff: true, (result, diff, signalNext) =>
        {
            handler(result, DittoDiff.Of(diff));
            signalNext();
        });
    }

    /// <summary>Yields the result of a query, and the newest one after each change. A failure of the query ends the loop with its exception.</summary>
    public async IAsyncEnumerable<DittoQueryResult> ObserveAsync(
        string query, Fields? arguments = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var watch = new Watch(client, "store.observe").Start(null, ("query", query), ("args", CborWriter.EncodeArguments(arguments)), Nesting);
        using var lease = new Lease(watch.Cancel);
        var rows = new ObservedRows();
        while (true)
        {
            yield return rows.Apply(await watch.NextAsync(cancellationToken).ConfigureAwait(false));
            client.Post("store.next", ("observer", watch.Id));
        }
    }

    private DittoStoreObserver Register(string query, Fields? arguments, bool withDiff, Action<DittoQueryResult, object?, Action> handler)
    {
        var watch = new Watch(client, "store.observe");
        var observer = new DittoStoreObserver(watch, query, arguments);
        var rows = new ObservedRows();
        string name = $"The observer of {query}";
        var encoded = CborWriter.EncodeArguments(arguments);
        watch.Start(patch => Callbacks.Guard(name, () => Deliver(patch)), ("query", query), ("args", encoded), ("withDiff", withDiff), Nesting);
        return observer;

        // A query that has failed needs no signal, and runs again after the next change.
        void Deliver(object? patch)
        {
            var result = rows.Apply(patch);
            bool isSignalled = false;
            if (!Callbacks.Guard(name, () => handler(result, patch.Get<object?>("diff"), SignalNext)))
            {
                SignalNext();
            }

            void SignalNext()
            {
                if (!Interlocked.Exchange(ref isSignalled, true))
                {
                    client.Post("store.next", ("observer", watch.Id));
                }
            }
        }
    }

    /// <summary>The last result of an observer, from which the next patch takes the rows that have not changed.</summary>
    private sealed class ObservedRows
    {
        /// <summary>Larger results share their unchanged items, so that a change does not wrap and decode them all again.</summary>
        private const int MaxCopiedItems = 1000;

        private readonly List<DittoQueryResultItem> items = [];

        public DittoQueryResult Apply(object? patch)
        {
            if (patch.Get<Fields?>("error") is { } error)
            {
                throw Errors.Of(error);
            }
            CollectionsMarshal.SetCount(items, (int)patch.Get<long>("base"));
            // Each new row is copied, since a slice would keep its whole patch in memory.
            items.AddRange(patch.GetRows().Select(row => new DittoQueryResultItem(row.ToArray())));
            var next = new List<DittoQueryResultItem>(items.Count);
            foreach (int[] run in patch.GetList("runs", DittoDiff.PositionOf).Chunk(2))
            {
                next.AddRange(CollectionsMarshal.AsSpan(items).Slice(run[0], run[1]));
            }
            items.Clear();
            items.AddRange(next);
            return new DittoQueryResult(next.Count > MaxCopiedItems ? next : next.ConvertAll(item => new DittoQueryResultItem(item.Cbor)));
        }
    }
}

/// <summary>Calls a handler whenever the result of a query changes.</summary>
public sealed class DittoStoreObserver : DittoObserver
{
    internal DittoStoreObserver(Watch watch, string query, Fields? arguments)
        : base(watch) => (QueryString, QueryArguments) = (query, arguments is null ? null : new(arguments));

    /// <summary>The query.</summary>
    public string QueryString { get; }

    /// <summary>Its arguments.</summary>
    public Fields? QueryArguments { get; }
}
