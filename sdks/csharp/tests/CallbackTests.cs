using IbidSDK.Logging;

namespace IbidSDK.Tests;

internal sealed class CallbackTests : Fixture
{
    private const string Cars = "SELECT * FROM cars ORDER BY _id";

    public async Task Blocking_and_throwing_handlers_harm_no_other()
    {
        using var blocked = new CountdownEvent(40);
        var release = new TaskCompletionSource();
        var counts = new Inbox<int>[] { new(), new(), new() };
        var log = new Inbox<string>();
        DittoLogger.CustomLogCallback = (_, line) => log.Add(line);
        for (int i = 0; i < blocked.InitialCount; i++)
        {
            Store.RegisterObserver("SELECT * FROM other", _ =>
            {
                blocked.Signal();
                release.Task.Wait();
            });
        }
        await Until(() => blocked.IsSet);
        Store.RegisterObserver(Cars, result => { Throw(0, result); });
        Store.RegisterObserver(Cars, (result, _) => Throw(1, result));
        Store.RegisterObserver(Cars, async result =>
        {
            await Task.Yield();
            Throw(2, result);
        });
        await Task.WhenAll(counts.Select(inbox => inbox.Next()));
        await Insert(new { _id = 1 });
        await Task.WhenAll(counts.Select(inbox => inbox.Next(count => count == 1)));
        await log.Next(line => line.Contains(Cars) && line.Contains("the app's fault"));
        Equal(43, Store.Observers.Count);
        release.SetResult();
        DittoLogger.CustomLogCallback = null;

        void Throw(int index, DittoQueryResult result)
        {
            counts[index].Add(result.Items.Count);
            throw new InvalidOperationException("the app's fault");
        }
    }

    public async Task A_handler_may_write_and_close_its_database()
    {
        var closed = new Inbox<bool>();
        var observer = Store.RegisterObserver(Cars, _ =>
        {
            Insert(new { _id = 1 }).Wait();
            Database.Dispose();
            closed.Add(true);
        });
        await closed.Next();
        await Until(() => observer is { IsCancelled: true, Failure.Code: "store/closed" });
        Equal(1, (await Open("main").Store.ExecuteAsync(Cars)).Items.Count);
    }

    public async Task An_asynchronous_handler_gets_the_newest_result_after_its_task()
    {
        var counts = new Inbox<int>();
        var release = new TaskCompletionSource();
        using var observer = Store.RegisterObserver(Cars, result =>
        {
            counts.Add(result.Items.Count);
            return release.Task;
        });
        Equal(0, await counts.Next());
        await Insert(new { _id = 1 });
        await Insert(new { _id = 2 });
        release.SetResult();
        Equal(2, await counts.Next());
    }

    public async Task A_loop_over_results_ends_by_its_token_or_with_the_database()
    {
        using var cancellation = new CancellationTokenSource();
        await using var cancelled = Store.ObserveAsync(Cars, null, cancellation.Token).GetAsyncEnumerator();
        await using var closed = Store.ObserveAsync("SELECT * FROM other").GetAsyncEnumerator();
        Check(await cancelled.MoveNextAsync() && await closed.MoveNextAsync());
        await Insert(new { _id = 1 });
        Check(await cancelled.MoveNextAsync() && cancelled.Current.Items.Count == 1);
        cancellation.CancelAfter(1);
        await Throws<OperationCanceledException>(() => cancelled.MoveNextAsync().AsTask());
        var waiting = closed.MoveNextAsync().AsTask();
        await Database.DisposeAsync();
        Equal("store/closed", (await Throws<DittoStoreException>(() => waiting)).Code);
    }

    public async Task An_observer_and_a_differ_report_the_same_changes()
    {
        using var differ = new DittoDiffer();
        var diffs = new Inbox<DittoDiff[]>();
        await Store.ExecuteAsync("INSERT INTO cars DOCUMENTS ({'_id': 1, 'n': 1}), ({'_id': 2, 'n': 2}), ({'_id': 3, 'n': 3})");
        Store.RegisterObserverWithDiff("SELECT * FROM cars ORDER BY n", null, (result, diff) => diffs.Add([diff, differ.Diff(result.Items)]));
        Check((await diffs.Next()).All(diff => diff.Insertions is [0, 1, 2]));
        await Store.ExecuteAsync("UPDATE cars SET n = 4 WHERE _id = 1");
        Check((await diffs.Next()).All(diff => diff is { Updates: [2], Moves: [(0, 2)], Deletions: [] }));
    }

    public async Task A_large_result_shares_its_unchanged_items_but_not_its_list()
    {
        await Store.ExecuteAsync("INSERT INTO cars DOCUMENTS " + string.Join(", ", Enumerable.Range(0, 1001).Select(n => $"({{'_id': {n}, 'n': {n}}})")));
        var results = new Inbox<DittoQueryResult>();
        Store.RegisterObserver("SELECT * FROM cars ORDER BY n", results.Add);
        var first = (await results.Next()).Items;
        var unchanged = first[1];
        first.Clear();
        await Store.ExecuteAsync("UPDATE cars SET n = 2000 WHERE _id = 0");
        var second = (await results.Next()).Items;
        Check(second.Count == 1001 && second[0] == unchanged && second[1000].Value["n"] is 2000L);
    }

    public async Task A_fetch_ends_with_one_last_event()
    {
        var events = new Inbox<DittoAttachmentFetchEvent>();
        using var elsewhere = await Open("other").Store.NewAttachmentAsync(new byte[] { 1 });
        var fetcher = Store.FetchAttachment(elsewhere.Token, events.Add);
        Equal(fetcher, Store.AttachmentFetchers.Single());
        Database.Dispose();
        Check(await events.Next(next => next is not DittoAttachmentFetchEvent.Progress) is DittoAttachmentFetchEvent.Failed { Exception.Code: "store/closed" });
    }
}
