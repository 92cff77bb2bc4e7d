package io.ibid.core.store.image;

import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Value;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Who has made the change of one document in one commit, and when (docs/reference/feeds.md). Immutable.
 *
 * @param receivedAtMs by this store's wall clock, which no remote peer can move
 * @param contributors one for each user, in the order of their last writes; never empty
 */
public record Attribution(long receivedAtMs, List<Contributor> contributors) {

    /** How much is known of a contributor, from the most to the least. The ordinal is stored. */
    public enum Authorship {
        /** This store has executed the write. */
        PROVEN,

        /** All new events have the actors of the user's device. Another writer of the document could have forged them. */
        CLAIMED,

        /** The new events include those of other stores. */
        RELAYED
    }

    /**
     * A party under whose right events were accepted.
     *
     * @param user null without a login
     * @param credential the name of the key of a statement without a login, or null
     * @param writtenAtMs the time of the last event, as its writer states it; 0 if no event has a time
     */
    public record Contributor(
            @Nullable String user, @Nullable String credential, Authorship authorship, long writtenAtMs) {

        private Contributor join(Contributor same) {
            Authorship weaker = authorship.compareTo(same.authorship) > 0 ? authorship : same.authorship;
            return new Contributor(user, credential, weaker, Math.max(writtenAtMs, same.writtenAtMs));
        }

        private Value.Struct.Builder describe() {
            Value.Struct.Builder fields = Value.Struct.builder()
                    .put("user", user == null ? Value.NULL : Value.of(user))
                    .put("authorship", Value.of(authorship.name().toLowerCase(Locale.ROOT)))
                    .put("writtenAt", writtenAtMs == 0 ? Value.NULL : time(writtenAtMs));
            return credential == null ? fields : fields.put("credential", Value.of(credential));
        }
    }

    public Attribution {
        if (contributors.isEmpty()) {
            throw new AssertionError("a change has no contributor");
        }
        contributors = List.copyOf(contributors);
    }

    /** Returns the attribution of a merge, given the contributor of each delta. */
    public static Attribution ofMerge(long receivedAtMs, List<Contributor> ofDeltas) {
        Map<@Nullable String, Contributor> byUser = new LinkedHashMap<>();
        ofDeltas.forEach(contributor -> byUser.merge(contributor.user, contributor, Contributor::join));
        List<Contributor> joined = new ArrayList<>(byUser.values());
        joined.sort(Comparator.comparingLong(Contributor::writtenAtMs));
        return new Attribution(receivedAtMs, joined);
    }

    /** Returns the fields of an event. Among several contributors they name the last, who has not written it all. */
    public Value.Struct describe() {
        Contributor last = contributors.getLast();
        Value.Struct.Builder fields;
        if (contributors.size() == 1) {
            fields = last.describe();
        } else {
            List<Value> all = new ArrayList<>();
            contributors.forEach(contributor -> all.add(contributor.describe().build()));
            fields = new Contributor(last.user, null, Authorship.RELAYED, last.writtenAtMs)
                    .describe()
                    .put("authors", new Value.Array(all));
        }
        return fields.put("receivedAt", time(receivedAtMs)).build();
    }

    private static Value time(long timeMs) {
        return Value.of(Instant.ofEpochMilli(timeMs).toString());
    }

    void write(ByteWriter out) {
        out.varint(receivedAtMs).varint(contributors.size());
        for (Contributor each : contributors) {
            out.text(each.user == null ? "" : each.user)
                    .text(each.credential == null ? "" : each.credential)
                    .varint(each.authorship.ordinal())
                    .varint(each.writtenAtMs);
        }
    }

    static Attribution read(ByteReader in) {
        long receivedAtMs = in.varint();
        List<Contributor> contributors = new ArrayList<>();
        for (long left = in.varint(); left > 0; left--) {
            String user = in.text();
            String credential = in.text();
            contributors.add(new Contributor(
                    user.isEmpty() ? null : user,
                    credential.isEmpty() ? null : credential,
                    Authorship.values()[in.varint(Authorship.values().length - 1)],
                    in.varint()));
        }
        return new Attribution(receivedAtMs, contributors);
    }
}
