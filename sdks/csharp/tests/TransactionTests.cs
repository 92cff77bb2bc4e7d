using IbidSDK.Internal;

namespace IbidSDK.Tests;

internal sealed class TransactionTests : Fixture
{
    public async Task A_transaction_returns_its_value_and_gives_its_results_the_commit()
    {
        var result = await Store.TransactionAsync(transaction => Insert(new { _id = 1 }, transaction), hint: "sale");
        Check(result.CommitID > 0);
        await Store.TransactionAsync(async transaction => { await Insert(new { _id = 2 }, transaction); });
        Equal("1 2", await Ids());
    }

    public async Task An_unobserved_failure_fails_its_transaction()
    {
        await Throws<DittoQueryInvalidException>(() => Store.TransactionAsync(async transaction =>
        {
            _ = transaction.ExecuteAsync("SELEKT");
            await Insert(new { _id = 1 }, transaction);
        }));
        Equal("", await Ids());
    }

    public async Task Observed_failures_let_their_transaction_commit()
    {
        await Store.TransactionAsync(async transaction =>
        {
            Task Fail() => transaction.ExecuteAsync("SELEKT");
            await Insert(new { _id = 1 }, transaction);
            await Throws<DittoQueryInvalidException>(() => Task.WhenAll(Fail(), Fail()));
            await Throws<AggregateException>(() => Task.Run(() => Fail().Wait()));
            _ = Fail().ContinueWith(failed => failed.Exception, TaskScheduler.Default);
        });
        Equal("1", await Ids());
    }

    public async Task A_cancelled_transaction_frees_the_write_lock_and_writes_nothing()
    {
        using var cancellation = new CancellationTokenSource();
        TaskCompletionSource written = new(), release = new();
        var running = Store.TransactionAsync(
            async transaction =>
            {
                await Insert(new { _id = 1 }, transaction);
                written.SetResult();
                await release.Task;
            },
            cancellationToken: cancellation.Token);
        await written.Task;
        using var impatience = new CancellationTokenSource();
        var waiting = Store.TransactionAsync(transaction => Insert(new { _id = 2 }, transaction), cancellationToken: impatience.Token);
        impatience.Cancel();
        await Throws<OperationCanceledException>(() => waiting);
        cancellation.Cancel();

        await Insert(new { _id = 3 });
        release.SetResult();
        await Throws<OperationCanceledException>(() => running);
        Equal("3", await Ids());
    }

    public async Task A_cancellation_after_the_commit_is_not_reported()
    {
        using var cancellation = new CancellationTokenSource();
        var ended = await Store.TransactionAsync(Task.FromResult, cancellationToken: cancellation.Token);
        cancellation.Cancel();
        Equal("query/execution", (await Throws<DittoQueryException>(() => Insert(new { _id = 1 }, ended), "has ended")).Code);
    }

    public async Task A_scope_runs_on_the_ui_thread_that_awaits_it()
    {
        var usual = CallerContext.Patience;
        CallerContext.Patience = Limit;
        try
        {
            using var ui = new UiThread();
            Task? running = null;
            await ui.Run(() => running = Store.TransactionAsync(async transaction =>
            {
                Check(ui.IsCurrent);
                await Insert(new { _id = 1 }, transaction);
                Check(ui.IsCurrent);
            }));
            await running!;
            Equal("1", await Ids());
        }
        finally
        {
            CallerContext.Patience = usual;
        }
    }

    public async Task A_ui_thread_can_block_on_any_call()
    {
        using var ui = new UiThread();
        await ui.Run(() =>
        {
            var database = Ditto.OpenAsync(Config("main")).Result;
            var store = database.Store;
            store.TransactionAsync(async transaction => { await Insert(new { _id = 1 }, transaction); }).Wait();
            store.TransactionAsync(async transaction => await transaction.ExecuteAsync("SELECT * FROM cars"), isReadOnly: true).Wait();
            Insert(new { _id = 2 }, store).Wait();
            Equal(2, store.ObserveAsync("SELECT * FROM cars").ToBlockingEnumerable().First().Items.Count);
            Check(store.FetchAttachmentAsync(store.NewAttachmentAsync(new byte[] { 7 }).Result.Token).Result.DataAsync().Result is [7]);
            database.DisposeAsync().AsTask().Wait();
        });
    }

    public async Task A_transaction_that_is_cancelled_before_its_ui_thread_is_free_runs_no_scope()
    {
        var usual = CallerContext.Patience;
        CallerContext.Patience = Limit;
        try
        {
            using var ui = new UiThread();
            using var cancellation = new CancellationTokenSource();
            bool hasRun = false;
            await Throws<OperationCanceledException>(() => ui.Run(() =>
            {
                var running = Store.TransactionAsync(_ => Task.FromResult(hasRun = true), cancellationToken: cancellation.Token);
                Check(SpinWait.SpinUntil(() => ui.HasWork, Limit));
                cancellation.Cancel();
                running.GetAwaiter().GetResult();
            }));
            await ui.Run(() => Check(!hasRun));
            await Insert(new { _id = 1 });
        }
        finally
        {
            CallerContext.Patience = usual;
        }
    }

    public async Task A_cancelled_write_still_takes_effect_after_the_transaction_before_it()
    {
        TaskCompletionSource begun = new(), release = new();
        var running = Store.TransactionAsync(_ =>
        {
            begun.SetResult();
            return release.Task;
        });
        await begun.Task;
        using var cancellation = new CancellationTokenSource();
        var write = Store.ExecuteAsync("INSERT INTO cars DOCUMENTS ({'_id': 1})", null, cancellation.Token);
        cancellation.Cancel();
        await Throws<OperationCanceledException>(() => write);
        await Throws<OperationCanceledException>(() => Store.ExecuteAsync("INSERT INTO cars DOCUMENTS ({'_id': 2})", null, cancellation.Token));
        release.SetResult();
        await running;
        await Insert(new { _id = 3 });
        Equal("1 3", await Ids());
    }

    public async Task An_attachment_outlasts_its_disposal_until_its_write_has_ended()
    {
        const string Statement = "INSERT INTO COLLECTION cars (photo ATTACHMENT) DOCUMENTS (:car)";
        DittoAttachment[] photos = [await Store.NewAttachmentAsync(new byte[] { 1 }), await Store.NewAttachmentAsync(new byte[] { 2 })];
        TaskCompletionSource written = new(), release = new();
        var running = Store.TransactionAsync(async transaction =>
        {
            await transaction.ExecuteAsync(Statement, new() { ["car"] = new { _id = 1, photo = photos[0] } });
            written.SetResult();
            await release.Task;
        });
        await written.Task;
        using var cancellation = new CancellationTokenSource();
        var write = Store.ExecuteAsync(Statement, new() { ["car"] = new { _id = 2, photo = photos[1] } }, cancellation.Token);
        cancellation.Cancel();
        await Throws<OperationCanceledException>(() => write);
        Array.ForEach(photos, photo => photo.Dispose());
        Check(photos.All(photo => IsKept(photo.Handle.Number)));

        release.SetResult();
        await running;
        await Until(() => !photos.Any(photo => IsKept(photo.Handle.Number)));
        Equal("1 2", await Ids());
    }

    public async Task A_scope_that_closes_its_database_commits_nothing()
    {
        var failure = await Throws<DittoStoreException>(() => Store.TransactionAsync(async transaction =>
        {
            await Insert(new { _id = 1 }, transaction);
            Database.Dispose();
        }));
        Equal(("store/closed", 0), (failure.Code, (await Open("main").Store.ExecuteAsync("SELECT * FROM cars")).Items.Count));
    }

    public async Task A_write_that_a_scope_starts_without_awaiting_it_runs_afterwards()
    {
        Task? later = null;
        await Store.TransactionAsync(async transaction =>
        {
            await Insert(new { _id = 1 }, transaction);
            // This write comes last, because it fails if the scope then pauses for 3 seconds.
            later = Store.ExecuteAsync("UPDATE cars SET seen = true");
        });
        await later!;
        Equal(1, (await Store.ExecuteAsync("SELECT * FROM cars WHERE seen")).Items.Count);
    }

    public async Task Each_write_in_flight_at_the_close_reports_its_true_outcome()
    {
        var writes = Enumerable.Range(0, 200).Select(id => Insert(new Document { ["_id"] = id })).ToList();
        Database.Dispose();
        await ((Task)Task.WhenAll(writes)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var stored = await Open("main").Store.ExecuteAsync("SELECT * FROM cars");
        Equal(stored.Items.Count, writes.Count(write => write.IsCompletedSuccessfully));
    }
}
