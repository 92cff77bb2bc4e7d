package io.ibid.core.store.image;

import io.ibid.core.auth.SetMembers;
import io.ibid.core.platform.Hex;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.MerkleSet;
import io.ibid.core.value.OrderedKey;
import io.ibid.core.value.Value;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One group of set values in the local state, as a snapshot has it. Each value has a row under its hash, so a change writes
 * only its difference. A further row has the group's digest, which reveals lost rows. Immutable.
 */
public final class SetRows {
    private static final String NAMESPACE = "set values ";
    private static final byte[] NAMESPACE_BYTES = NAMESPACE.getBytes(StandardCharsets.UTF_8);
    private static final String DIGEST = "digest";

    private final String group;
    private final SetMembers members;
    private final Digest digest;

    /** @param revision counts the changes, so that a repaired group has another digest than the damaged one */
    record Digest(long revision, String hash) {
        private static final Digest NONE = new Digest(0, hashOf(SetMembers.EMPTY));
    }

    private SetRows(String group, SetMembers members, Digest digest) {
        this.group = group;
        this.members = members;
        this.digest = digest;
    }

    /** Reads only the digest if the image's {@link RightsCache} has the values. */
    static SetRows read(Image image, String group) {
        Digest digest = LocalStateTable.get(image.snapshot(), NAMESPACE + group, DIGEST) instanceof Value.Struct fields
                        && fields.get("revision") instanceof Value.Int(long revision)
                        && fields.get("hash") instanceof Value.Text(String hash)
                ? new Digest(revision, hash)
                : Digest.NONE;
        SetMembers members = image.rights().members(group, digest);
        if (members == null) {
            members = scan(image, group);
            image.rights().add(group, digest, members);
        }
        return new SetRows(group, members, digest);
    }

    private static SetMembers scan(Image image, String group) {
        SortedMap<String, List<Value>> values = new TreeMap<>();
        LocalStateTable.forEach(image.snapshot(), NAMESPACE + group, (name, row) -> {
            if (row instanceof Value.Array(List<Value> pair)
                    && pair.size() == 2
                    && pair.getFirst() instanceof Value.Text(String set)) {
                values.computeIfAbsent(set, first -> new ArrayList<>()).add(pair.getLast());
            }
        });
        SortedMap<String, MerkleSet> bySet = new TreeMap<>();
        values.forEach((set, list) -> bySet.put(set, MerkleSet.of(list)));
        return new SetMembers(bySet);
    }

    /** Returns whether a key of the local state belongs to any group. */
    public static boolean contains(byte[] key) {
        int from = 2; // after the table's letter and the length of the namespace
        int to = from + NAMESPACE_BYTES.length;
        return key.length > to && Arrays.equals(key, from, to, NAMESPACE_BYTES, 0, NAMESPACE_BYTES.length);
    }

    public SetMembers members() {
        return members;
    }

    public boolean isIntact() {
        return digest.hash.equals(hashOf(members));
    }

    /** Returns the writes after which the group is intact and has these values. They belong into one change. */
    public List<SidePut> changeTo(Image image, SetMembers next) {
        if (isIntact() && next.equals(members)) {
            return List.of();
        }
        List<SidePut> puts = new ArrayList<>();
        forEach(members.minus(next), (set, value) -> puts.add(put(nameOf(set, value), null)));
        forEach(
                next.minus(members),
                (set, value) -> puts.add(put(nameOf(set, value), new Value.Array(List.of(Value.of(set), value)))));
        Digest changed = new Digest(digest.revision + 1, hashOf(next));
        puts.add(put(
                DIGEST,
                Value.Struct.builder()
                        .put("revision", Value.of(changed.revision))
                        .put("hash", Value.of(changed.hash))
                        .build()));
        image.rights().add(group, changed, next);
        return puts;
    }

    private SidePut put(String name, @Nullable Value row) {
        return LocalStateTable.put(NAMESPACE + group, name, row);
    }

    private static void forEach(SetMembers values, BiConsumer<String, Value> visitor) {
        values.bySet().forEach((name, set) -> set.values().forEach(value -> visitor.accept(name, value)));
    }

    private static String nameOf(String set, Value value) {
        ByteWriter content = new ByteWriter().text(set);
        OrderedKey.append(content, value);
        return format(MerkleSet.Hash.of(content));
    }

    static String hashOf(SetMembers values) {
        return format(values.hash());
    }

    private static String format(MerkleSet.Hash hash) {
        return Hex.format(hash.high()) + Hex.format(hash.low());
    }
}
