package io.ibid.core.sync.wire;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.reconcile.Fingerprint;
import io.ibid.core.sync.reconcile.HashFilter;
import io.ibid.core.sync.reconcile.Item;
import io.ibid.core.sync.reconcile.Range;
import io.ibid.core.sync.reconcile.SortKey;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.MerkleSet;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** One of every kind of message, most of them twice: with little and with much in it. */
final class SampleMessages {
    static final long HLC = 0x018bcfe568000000L;

    static final StoreId STORE = new StoreId(0x1122334455667788L, 0x99aabbccddeeff00L);

    private SampleMessages() {}

    static Message.Hello hello() {
        byte[] key = new byte[33];
        key[0] = 2;
        key[32] = 9;
        byte[] nonce = new byte[16];
        nonce[15] = 7;
        return new Message.Hello(
                1, "demo", key, STORE, true, 1234, HLC, nonce, Message.Hello.LZ4, 1 << 20, 168, new byte[] {1, 2});
    }

    static DocumentKey key(String collection, String id) {
        return new DocumentKey(collection, DocumentId.of(Value.of(id)));
    }

    static List<Message> all() {
        TreeMap<String, Long> tags = new TreeMap<>();
        tags.put("cars", 0x0102030405060708L);
        Value.Struct arguments =
                Value.Struct.builder().put("color", Value.of("blue")).build();
        VersionVector vector =
                VersionVector.of(new Actor(1, 2), HLC + 70_000).join(VersionVector.of(new Actor(3, 4), HLC + 5));
        return List.of(
                new Message.Subs(1, List.of(), List.of()),
                new Message.Subs(
                        2,
                        List.of(
                                new Message.Query(0, "", Value.Struct.EMPTY, Message.Position.NONE),
                                new Message.Query(
                                        7,
                                        "SELECT * FROM cars WHERE color = :color",
                                        arguments,
                                        new Message.Position(88, -5, 1))),
                        List.of(3L, 4L)),
                new Message.Resume(new StoreId(0, 0), 0, 0, List.of(), Message.NO_TAGS, List.of()),
                new Message.Resume(STORE, 99, -1, List.of(7L, 0L), tags, List.of(key("cars", "a"), key("bikes", "b"))),
                new Message.ResumeOk(2, 0, List.of(0L, 7L), List.of(), 99, 1000, 123_456),
                new Message.Reset(Message.Reset.Reason.CHAIN, List.of()),
                new Message.Reset(Message.Reset.Reason.FILTER, List.of("cars", "bikes")),
                new Message.Cut(1300, 0x01020304, 0, 0, 0, 2, 0, Message.NO_TAGS),
                new Message.Cut(1301, -7, 3, 0, 0, 2, 5, tags),
                new Message.Ack(1300),
                new Message.Ack(1301),
                new Message.Need(List.of(
                        new Message.NeededDocument(key("cars", "a"), VersionVector.EMPTY),
                        new Message.NeededDocument(key("cars", "c"), vector))),
                new Message.Forget(1, List.of(key("cars", "c"), key("cars", "d"))),
                new Message.Held("cars", new HeldStep.Ask(10_000)),
                new Message.Held("cars", new HeldStep.Filter(HashFilter.of(new long[0], 0))),
                new Message.Held("cars", new HeldStep.Filter(HashFilter.of(new long[] {-1, 0, 1L << 62, 7}, 4))),
                new Message.Held("bikes", new HeldStep.ListRequest()),
                new Message.Held("bikes", new HeldStep.Listing(List.of(-1L, 5L, 5L))),
                new Message.Held("bikes", new HeldStep.Hits(List.of(0, 2))),
                new Message.Held("bikes", new HeldStep.Hits(List.of())),
                new Message.Recon(0, new ReconStep.Open(Fingerprint.EMPTY)),
                new Message.Recon(7, new ReconStep.Open(new Fingerprint(300, -1, 5))),
                new Message.Recon(7, new ReconStep.Equal()),
                new Message.Recon(7, new ReconStep.Ranges(List.of())),
                new Message.Recon(
                        7,
                        new ReconStep.Ranges(List.of(
                                new Range(new SortKey(HLC, 1L << 60), new Range.Sum(new Fingerprint(3, 4, 5))),
                                new Range(SortKey.END, new Range.Settled())))),
                new Message.Recon(
                        7,
                        new ReconStep.Replies(List.of(new Range(
                                SortKey.END, new Range.Listing(List.of(new Item(new SortKey(HLC + 9, -3), 6, 7))))))),
                new Message.Recon(7, new ReconStep.Want(List.of(new ReconStep.Wanted(-9, vector)), false)),
                new Message.Recon(7, new ReconStep.Want(List.of(new ReconStep.Wanted(9, VersionVector.EMPTY)), true)),
                new Message.Recon(7, new ReconStep.Plain()),
                new Message.Recon(7, new ReconStep.Declined()),
                new Message.Credit(0, 1 << 20),
                new Message.Mode(true),
                new Message.Ping(false, Long.MIN_VALUE + 3),
                new Message.Ping(true, 5),
                new Message.Fault(FaultCode.STOPPING, "the peer is stopping: bis später", 250),
                new Message.ResumeOk(3, 2, List.of(9L), List.of(7L), 0, 50, 6_000),
                new Message.Resume(
                        new StoreId(0, 0),
                        0,
                        0,
                        List.of(),
                        Message.NO_TAGS,
                        List.of(),
                        List.of(
                                new Message.BackfillOffer(
                                        List.of(7L),
                                        new Message.LaneCheckpoint(90, key("cars", "e"), 99, -1),
                                        Message.NO_TAGS,
                                        List.of()),
                                new Message.BackfillOffer(
                                        List.of(9L),
                                        new Message.LaneCheckpoint(99, null, 99, -1),
                                        tags,
                                        List.of(new Message.NeededDocument(key("cars", "e"), vector))))));
    }

    /** Returns each step of SETS. */
    static List<Message> sets() {
        MerkleSet jobs = MerkleSet.of(List.of(Value.of("roof"), Value.of(7)));
        Value.Struct values = Value.Struct.EMPTY.with("mine", new Value.Array(jobs.values()));
        SetsStep.State state = new SetsStep.State(jobs.hash(), MerkleSet.Hash.ZERO, 1_000);
        return Stream.of(
                        new SetsStep.Root(jobs.hash(), new TreeMap<>(Map.of("mine", jobs.hash())), state),
                        new SetsStep.Request(4_096, List.of(new SetsStep.Wanted("mine", List.of(15, 0), 3))),
                        new SetsStep.Response(List.of(
                                new SetsStep.Content(jobs.bucket(List.of()).childHashes(), List.of()),
                                new SetsStep.Content(List.of(), jobs.values()))),
                        new SetsStep.Ready(5, values, Value.Struct.EMPTY),
                        new SetsStep.Difference(values, Value.Struct.EMPTY, 6, null),
                        new SetsStep.Difference(Value.Struct.EMPTY, values, 6, state))
                .<Message>map(Message.Sets::new)
                .toList();
    }
}
