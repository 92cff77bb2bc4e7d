namespace IbidSDK.Store;

/// <summary>Runs statements: the store, or a transaction.</summary>
public interface IDittoQueryExecuting
{
    /// <summary>Runs a DQL statement on the documents of this device.</summary>
    /// <remarks>
    /// Statements take effect in the order of their calls. A write of the store is durable when its task completes. Cancelling stops a read, but
    /// only the wait for a write, which still takes effect.
    /// </remarks>
    Task<DittoQueryResult> ExecuteAsync(string query, Fields? arguments = null, CancellationToken cancellationToken = default);
}

/// <summary>The documents and attachments of this device.</summary>
public sealed partial class DittoStore : IDittoQueryExecuting
{
    private readonly Client client;

    /// <summary>The read-write transaction from whose scope the running code descends.</summary>
    private readonly AsyncLocal<DittoTransaction?> enclosing = new();

    internal DittoStore(Client client) => this.client = client;

    internal Client Client => client;

    /// <summary>The argument "isNested", which is absent unless it is true.</summary>
    private (string, object?) Nesting => ("isNested", enclosing.Value is { IsInScope: true } ? true : null);

    /// <inheritdoc/>
    public async Task<DittoQueryResult> ExecuteAsync(string query, Fields? arguments = null, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var encoded = EncodeArguments(query, arguments);
        return new(encoded is { Attachments.Count: > 0 }
            ? await SendWithAttachmentsAsync(query, encoded).WaitAsync(cancellationToken).ConfigureAwait(false)
            : await SendAsync(query, encoded, cancellationToken).ConfigureAwait(false));
    }

    /// <summary>Runs statements that take effect together or not at all, and returns the value of their scope.</summary>
    /// <param name="scope">
    /// Runs the statements through its parameter; awaiting a write of the store there fails after 3 seconds. The transaction rolls back if the
    /// scope throws or returns <see cref="DittoTransactionCompletionAction.Rollback"/>. It starts in the caller's synchronization context, or
    /// on the thread pool if the caller's thread is blocked.
    /// </param>
    /// <param name="hint">Names the transaction in the log if it is slow.</param>
    /// <param name="isReadOnly">Makes the transaction read one state of the database, without delaying any write.</param>
    /// <param name="cancellationToken">Rolls back. A commit that has begun is awaited, so a cancelled task has written nothing.</param>
    public async Task<T> TransactionAsync<T>(
        Func<DittoTransaction, Task<T>> scope, string? hint = null, bool isReadOnly = false, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(scope);
        var caller = new CallerContext();
        long number = await BeginAsync(hint, isReadOnly, cancellationToken).ConfigureAwait(false);
        var transaction = new DittoTransaction(client, this, number, hint, isReadOnly, cancellationToken);
        if (!isReadOnly)
        {
            enclosing.Value = transaction;
        }
        return await transaction.RunAsync(() => caller.RunAsync(() => scope(transaction), cancellationToken)).ConfigureAwait(false);
    }

    /// <inheritdoc cref="TransactionAsync{T}"/>
    public Task TransactionAsync(
        Func<DittoTransaction, Task> scope, string? hint = null, bool isReadOnly = false, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(scope);
        return TransactionAsync(CommitAfterAsync, hint, isReadOnly, cancellationToken);

        async Task<DittoTransactionCompletionAction> CommitAfterAsync(DittoTransaction transaction)
        {
            var task = scope(transaction);
            await task.ConfigureAwait(false);
            return task is Task<DittoTransactionCompletionAction> decided ? decided.Result : DittoTransactionCompletionAction.Commit;
        }
    }

    /// <summary>Reports a failure to the log, since the engine never sees that statement.</summary>
    internal static EncodedArguments? EncodeArguments(string query, Fields? arguments)
    {
        try
        {
            return CborWriter.EncodeArguments(arguments);
        }
        catch (DittoException)
        {
            Callbacks.Guard("Logging a failed statement", () => Client.Process.Call("log.invalidArguments", ("query", query)));
            throw;
        }
    }

    private ValueTask<object?> SendAsync(string query, EncodedArguments? arguments, CancellationToken cancellationToken) =>
        client.SendAsync("store.execute", cancellationToken, ("query", query), ("args", arguments), Nesting);

    /// <summary>Keeps the attachments until the write has ended, even if the app stops waiting and disposes of them.</summary>
    private async Task<object?> SendWithAttachmentsAsync(string query, EncodedArguments arguments)
    {
        List<Lease> leases = [.. arguments.Attachments.Select(attachment => attachment.Retain())];
        try
        {
            return await SendAsync(query, arguments, CancellationToken.None).ConfigureAwait(false);
        }
        finally
        {
            leases.ForEach(lease => lease.Dispose());
        }
    }

    private async Task<long> BeginAsync(string? hint, bool isReadOnly, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        // Cancelling the request could drop the reply of a transaction that has the write lock, which nobody would then end.
        var begun = client.SendAsync("transaction.begin", CancellationToken.None, ("hint", hint), ("isReadOnly", isReadOnly), Nesting).AsTask();
        try
        {
            return (long)(await begun.WaitAsync(cancellationToken).ConfigureAwait(false))!;
        }
        catch (OperationCanceledException)
        {
            _ = begun.ContinueWith(
                late => client.Post("transaction.rollback", ("transaction", late.Result)),
                CancellationToken.None,
                TaskContinuationOptions.OnlyOnRanToCompletion,
                TaskScheduler.Default);
            throw;
        }
    }
}
