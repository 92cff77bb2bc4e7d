using System.Collections.Concurrent;
using System.Globalization;

namespace IbidSDK.Store;

/// <summary>How a transaction ends.</summary>
public enum DittoTransactionCompletionAction
{
    /// <summary>All its writes take effect.</summary>
    Commit,

    /// <summary>None of its writes takes effect.</summary>
    Rollback,
}

/// <summary>Describes a transaction.</summary>
/// <param name="Id">Its id within the open database.</param>
/// <param name="Hint">Its name in the log.</param>
/// <param name="IsReadOnly">Whether it may only read.</param>
public sealed record DittoTransactionInfo(string Id, string? Hint, bool IsReadOnly);

/// <summary>Runs statements that see each other's writes. One that fails changes nothing, but an unobserved exception fails the transaction.</summary>
public sealed class DittoTransaction : IDittoQueryExecuting
{
    private readonly Client client;
    private readonly long number;
    private readonly Lock gate = new();
    private readonly FailureWatch watch = new();
    private readonly CancellationToken cancellation;

    /// <summary>Keeps the attachments of its writes until it has ended, since the scope may dispose of them before the commit.</summary>
    private readonly ConcurrentQueue<Lease> attachments = [];

    private bool isInScope = true;

    /// <summary>Once this is true, a cancellation has no effect, and so no statement may report one.</summary>
    private bool isCommitting;

    internal DittoTransaction(Client client, DittoStore store, long number, string? hint, bool isReadOnly, CancellationToken cancellation)
    {
        this.client = client;
        this.number = number;
        this.cancellation = cancellation;
        Store = store;
        Info = new(number.ToString("x", CultureInfo.InvariantCulture), hint, isReadOnly);
    }

    /// <summary>Describes the transaction.</summary>
    public DittoTransactionInfo Info { get; }

    /// <summary>The store of the transaction.</summary>
    public DittoStore Store { get; }

    internal bool IsInScope => Volatile.Read(ref isInScope);

    internal ulong? CommitID { get; private set; }

    /// <inheritdoc/>
    public Task<DittoQueryResult> ExecuteAsync(string query, Fields? arguments = null, CancellationToken cancellationToken = default)
    {
        var statement = SendAsync(query, arguments, cancellationToken);
        watch.Track(statement);
        return statement;
    }

    private async Task<DittoQueryResult> SendAsync(string query, Fields? arguments, CancellationToken cancellationToken)
    {
        var encoded = DittoStore.EncodeArguments(query, arguments);
        foreach (var attachment in encoded?.Attachments ?? [])
        {
            attachments.Enqueue(attachment.Retain());
        }
        try
        {
            var reply = client.SendAsync("transaction.execute", cancellationToken, ("transaction", number), ("query", query), ("args", encoded));
            return new(await reply.ConfigureAwait(false), this);
        }
        catch (DittoException) when (IsCancelled())
        {
            throw new OperationCanceledException(cancellation);
        }
    }

    internal async Task<T> RunAsync<T>(Func<Task<T>> scope)
    {
        bool isCommitted = false;
        try
        {
            T value;
            // A cancellation frees the write lock at once, even if the scope ignores the token.
            using (cancellation.Register(RollBack))
            {
                cancellation.ThrowIfCancellationRequested();
                value = await scope().ConfigureAwait(false);
                if (value is not DittoTransactionCompletionAction.Rollback)
                {
                    await watch.RequireObservedAsync().ConfigureAwait(false);
                }
            }
            Volatile.Write(ref isInScope, false);
            lock (gate)
            {
                cancellation.ThrowIfCancellationRequested();
                isCommitting = value is not DittoTransactionCompletionAction.Rollback;
            }
            if (isCommitting)
            {
                object? reply = await client.SendAsync("transaction.commit", CancellationToken.None, ("transaction", number)).ConfigureAwait(false);
                (isCommitted, CommitID) = (true, (ulong?)reply.Get<long?>("commit"));
            }
            return value;
        }
        finally
        {
            if (!isCommitted)
            {
                RollBack();
            }
            while (attachments.TryDequeue(out var lease))
            {
                lease.Dispose();
            }
        }
    }

    private bool IsCancelled()
    {
        lock (gate)
        {
            return cancellation.IsCancellationRequested && !isCommitting;
        }
    }

    private void RollBack()
    {
        Volatile.Write(ref isInScope, false);
        client.Post("transaction.rollback", ("transaction", number));
    }
}
