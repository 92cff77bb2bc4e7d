package io.ibid.core.auth;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.DocumentAccess;
import io.ibid.core.threshold.TransportThreshold;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a credential may read and write, decided by collection and {@code _id} alone. Immutable, and safe on any thread.
 *
 * <pre>{@code
 * {"read":  {"everything": false, "queriesByCollection": {"orders": ["_id.shop == 'a'"]}},
 *  "write": {"everything": false, "queriesByCollection": {"notes": ["true"]}},
 *  "remoteQuery": false}
 * }</pre>
 */
public final class Permissions implements DocumentAccess {

    /** The permissions to read and write everything, and to run remote queries. */
    public static final Permissions ALL = new Permissions(
            Value.Struct.builder()
                    .put("read", everything())
                    .put("write", everything())
                    .put("remoteQuery", Value.TRUE)
                    .build(),
            /* hasSets= */ false);

    /** The permissions that allow nothing. */
    public static final Permissions NONE = new Permissions(Value.Struct.EMPTY, /* hasSets= */ false);

    private final Value.Struct value;
    private final Rules read;
    private final Rules write;
    private final boolean remoteQuery;
    private final Value holder;
    private final SetMembers members;

    private Permissions(Value.Struct value, boolean hasSets) {
        requireKnown(value, "", List.of("read", "write", "remoteQuery", "qlVersion"));
        Rules.Language language = Rules.Language.of(value.get("qlVersion"), "qlVersion", Rules.Language.EITHER);
        this.value = value;
        this.read = Rules.parse(value.get("read"), "read", language, hasSets);
        this.write = Rules.parse(value.get("write"), "write", language, hasSets);
        this.remoteQuery = flag(value.get("remoteQuery"), "remoteQuery");
        this.holder = value;
        this.members = SetMembers.EMPTY;
    }

    private Permissions(Permissions same, Value holder, SetMembers members) {
        this.value = same.value;
        boolean areSame = members.equals(same.members);
        this.members = members;
        this.read = areSame ? same.read : same.read.withMembers(members);
        this.write = areSame ? same.write : same.write.withMembers(members);
        this.remoteQuery = same.remoteQuery;
        this.holder = holder;
    }

    private static Value everything() {
        return Value.Struct.builder()
                .put("everything", Value.TRUE)
                .put("queriesByCollection", Value.Struct.EMPTY)
                .build();
    }

    /**
     * Compiles permissions. An omitted permission is denied.
     *
     * @throws IbidException {@code validation/invalid}, naming the field, rule or path that is wrong
     */
    public static Permissions parse(Value.Struct value) {
        int bytes = Json.write(value).getBytes(StandardCharsets.UTF_8).length;
        if (TransportThreshold.PERMISSIONS_BYTES.isExceededBy(bytes)) {
            throw invalid("their JSON has " + bytes + " bytes, and the limit is "
                    + TransportThreshold.PERMISSIONS_BYTES.value() + "; use fewer or shorter rules");
        }
        return new Permissions(value, /* hasSets= */ false);
    }

    /**
     * Compiles rules that may name sets as parameters, as in {@code _id.job IN :mine}. The sets are empty. A server derives
     * such rules from a template that it has checked, so a further value never takes a right away.
     */
    public static Permissions parseWithSets(Value.Struct value) {
        return new Permissions(value, /* hasSets= */ true);
    }

    /** Returns the same rules with other values in their sets. The cost does not depend on the number of values. */
    public Permissions withMembers(SetMembers next) {
        return next.equals(members) ? this : new Permissions(this, holder, next);
    }

    public SetMembers members() {
        return members;
    }

    /** Compiles permissions from JSON, as {@link #parse(Value.Struct)} does. */
    public static Permissions parse(String json) {
        return parse(object(Json.parse(json), "the JSON text"));
    }

    static Value.Struct object(Value value, String path) {
        if (value instanceof Value.Struct struct) {
            return struct;
        }
        if (isAbsent(value)) {
            return Value.Struct.EMPTY;
        }
        throw invalid(path + " must be an object");
    }

    static boolean flag(Value value, String path) {
        if (!isAbsent(value) && !(value instanceof Value.Bool)) {
            throw invalid(path + " must be true or false");
        }
        return value.equals(Value.TRUE);
    }

    static boolean isAbsent(Value value) {
        return value instanceof Value.Missing || value instanceof Value.Null;
    }

    static void requireKnown(Value.Struct fields, String prefix, List<String> known) {
        for (int i = 0; i < fields.size(); i++) {
            if (!known.contains(fields.name(i))) {
                throw invalid("unknown field " + prefix + fields.name(i) + "; expected " + String.join(", ", known));
            }
        }
    }

    static IbidException invalid(String cause) {
        return new IbidException(ErrorCode.VALIDATION, "invalid permissions: " + cause);
    }

    /** Returns the value that {@link #parse} was given, which lacks the {@link #members}. */
    public Value.Struct toValue() {
        return value;
    }

    /** Returns the key under which uploads are recorded. It is {@link #toValue}, unless {@link #heldBy} has set another. */
    public Value holder() {
        return holder;
    }

    /** Returns equal permissions with a {@link #holder} that outlasts them, as a user does whose sets change. */
    public Permissions heldBy(Value lasting) {
        return new Permissions(this, lasting, members);
    }

    /** Returns the write rules alone, as a {@link WritePermit} states them. */
    Permissions withOnlyWriteRules() {
        return new Permissions(
                value.with("read", Value.MISSING).with("remoteQuery", Value.MISSING), /* hasSets= */ false);
    }

    public Rules read() {
        return read;
    }

    public Rules write() {
        return write;
    }

    @Override
    public boolean mayRead(String collection, DocumentId id) {
        return read.covers(collection, id);
    }

    @Override
    public boolean mayWrite(String collection, DocumentId id) {
        return write.covers(collection, id);
    }

    @Override
    public boolean mayReadAll(String collection) {
        return read.coversAll(collection);
    }

    /** Returns false if no document of the collection can be read. */
    @Override
    public boolean mayReadSome(String collection) {
        return read.coversSome(collection);
    }

    public boolean mayWriteSome(String collection) {
        return write.coversSome(collection);
    }

    @Override
    public boolean readsEverything() {
        return read.coversEverything();
    }

    /**
     * Hides the row {@code recent_errors} without {@code remoteQuery}, because that excerpt of the log belongs to a
     * device's diagnostics.
     */
    @Override
    public boolean mayReadSystemRow(String name, Value.Struct row) {
        return remoteQuery || !name.equals("system_info") || !row.get("key").equals(Value.of("recent_errors"));
    }

    public boolean writesEverything() {
        return write.coversEverything();
    }

    /** Returns whether some document may not be read or not be written. */
    public boolean isRestricted() {
        return !readsEverything() || !writesEverything();
    }

    /** Returns whether the holder may run statements on devices through a server. */
    public boolean remoteQuery() {
        return remoteQuery;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof Permissions that && members.equals(that.members) && value.equals(that.value));
    }

    @Override
    public int hashCode() {
        return value.hashCode();
    }

    @Override
    public String toString() {
        return Json.write(value) + (members.isEmpty() ? "" : " with " + members.bySet());
    }
}
