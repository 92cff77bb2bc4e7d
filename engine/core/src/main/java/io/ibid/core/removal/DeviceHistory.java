package io.ibid.core.removal;

import io.ibid.core.crdt.HybridClock;
import io.ibid.core.crdt.UserMark;
import io.ibid.core.membership.PermissionsTemplate;
import io.ibid.core.platform.Hex;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Sha256;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The newest stores and logins of one device, oldest first. Immutable.
 *
 * @param logins no two adjacent ones have the same user
 * @param expiresAtMs the latest expiry of all its logins
 */
record DeviceHistory(List<KnownStore> stores, List<RecordedLogin> logins, long expiresAtMs) {
    static final DeviceHistory EMPTY = new DeviceHistory(List.of(), List.of(), 0);

    /** A smaller skew counts as none, so that it causes no write. */
    private static final long SKEW_MS_MIN = 2_000;

    private static final int TEMPLATE_HASH_BYTES = 12;

    /** @param epoch the newest epoch in which the store is known to have written */
    record KnownStore(StoreId id, long epoch) {}

    /**
     * Consecutive logins of one user.
     *
     * @param firstMs the server's time of the first one
     * @param lastMs the server's time of the last one, which has given the template and the claims
     * @param template see {@link #hashOf}
     */
    record RecordedLogin(String user, long firstMs, long lastMs, long clockAheadMs, String template, Value claims) {
        boolean hasSets() {
            return !template.isEmpty();
        }
    }

    DeviceHistory {
        stores = List.copyOf(stores);
        logins = List.copyOf(logins);
        for (int i = 1; i < logins.size(); i++) {
            if (logins.get(i - 1).user.equals(logins.get(i).user)) {
                throw new AssertionError("two adjacent logins of a device have one user: " + logins);
            }
        }
    }

    /** Returns the name under which the source of a template is stored; empty for no template. */
    static String hashOf(@Nullable PermissionsTemplate template) {
        return template == null
                ? ""
                : Hex.format(Sha256.digest().digest(Cbor.encode(template.source())), 0, TEMPLATE_HASH_BYTES);
    }

    private static Value claimsOf(@Nullable PermissionsTemplate template) {
        return template == null ? Value.NULL : template.toValue().get("claims");
    }

    DeviceHistory with(LoginOnDevice login) {
        List<KnownStore> known = new ArrayList<>(stores);
        StoreId id = login.store();
        if (id != null && store(id) == null) {
            known.add(new KnownStore(id, 0));
        }
        return new DeviceHistory(
                newest(known, StoreThreshold.RECORDED_STORES),
                newest(loginsWith(login), StoreThreshold.RECORDED_USER_CHANGES),
                Math.max(expiresAtMs, login.grant().expiresAtMs()));
    }

    /** Returns whether the login has the last one's user, template and claims, and a known store. */
    boolean isRenewedBy(LoginOnDevice login) {
        return !logins.isEmpty()
                && logins.getLast().user.equals(login.grant().userId())
                && logins.getLast().template.equals(hashOf(login.template()))
                && logins.getLast().claims.equals(claimsOf(login.template()))
                && (login.store() == null || store(login.store()) != null);
    }

    private List<RecordedLogin> loginsWith(LoginOnDevice login) {
        String user = login.grant().userId();
        long timeMs = login.grant().issuedAtMs();
        RecordedLogin last = logins.isEmpty() ? null : logins.getLast();
        // A slow request may end after the device has discarded it, and another user has logged in.
        if (last != null && timeMs < last.lastMs && (last.user.equals(user) || last.lastMs <= login.answeredAtMs())) {
            return logins;
        }
        List<RecordedLogin> all = new ArrayList<>(logins);
        long firstMs = timeMs;
        long aheadMs = skewOfEvents(login.clockAheadMs());
        if (last != null && last.user.equals(user)) {
            all.removeLast();
            firstMs = last.firstMs;
            aheadMs = last.clockAheadMs == 0 && firstMs == timeMs ? aheadMs : last.clockAheadMs;
        }
        PermissionsTemplate template = login.template();
        all.add(new RecordedLogin(user, firstMs, timeMs, aheadMs, hashOf(template), claimsOf(template)));
        return all;
    }

    /** A clock that is a little slow adopts the times that it receives, so its events may be as late as the server's. */
    private static long skewOfEvents(long clockAheadMs) {
        boolean adopts = -clockAheadMs <= StoreThreshold.CLOCK_ADOPTED_AHEAD_MS.value();
        return adopts && clockAheadMs < SKEW_MS_MIN ? 0 : clockAheadMs;
    }

    private static <T> List<T> newest(List<T> all, StoreThreshold limit) {
        return all.subList(all.size() - limit.cap(all.size()), all.size());
    }

    @Nullable
    KnownStore store(StoreId id) {
        return stores.stream().filter(store -> store.id.equals(id)).findFirst().orElse(null);
    }

    DeviceHistory withEpoch(KnownStore advanced) {
        return new DeviceHistory(
                stores.stream()
                        .map(store -> store.id.equals(advanced.id) ? advanced : store)
                        .toList(),
                logins,
                expiresAtMs);
    }

    /**
     * Returns the newest login of the user who had logged in last at this time of the device's clock, or null if that
     * user is unknown. All writes of a device with only one user are that user's, whatever its clock says.
     */
    @Nullable
    RecordedLogin authorAt(long deviceMs) {
        RecordedLogin author = null;
        for (RecordedLogin login : logins) {
            if (logins.size() == 1
                    || login.firstMs + login.clockAheadMs <= deviceMs
                    || (author != null && author.user.equals(login.user))) {
                author = login;
            }
        }
        return author;
    }

    /**
     * Returns the newest login of the user who has written at this time of the device's clock, or null if that user is
     * unknown. The users can switch offline, so the times of their logins decide only if no mark does.
     */
    @Nullable
    RecordedLogin authorOf(long hlc) {
        RecordedLogin marked = null;
        for (RecordedLogin login : logins) {
            if (logins.size() > 1 && UserMark.of(login.user).isOn(hlc)) {
                if (marked != null && !marked.user.equals(login.user)) {
                    return authorAt(HybridClock.milliseconds(hlc));
                }
                marked = login;
            }
        }
        return marked == null ? authorAt(HybridClock.milliseconds(hlc)) : marked;
    }

    Value.Binary encode() {
        ByteWriter out = new ByteWriter().varint(stores.size());
        stores.forEach(store -> out.bytes(store.id.bytes()).varint(store.epoch));
        out.varint(logins.size());
        for (RecordedLogin login : logins) {
            out.text(login.user).varint(login.firstMs).varint(login.lastMs).fixed64(login.clockAheadMs);
            Cbor.write(out.text(login.template), login.claims);
        }
        return new Value.Binary(out.varint(expiresAtMs).toByteArray());
    }

    static DeviceHistory decode(Value stored) {
        ByteReader in = new ByteReader(((Value.Binary) stored).bytes());
        List<KnownStore> stores = new ArrayList<>();
        for (long left = in.varint(); left > 0; left--) {
            stores.add(new KnownStore(StoreId.of(in.bytes(StoreId.LENGTH)), in.varint()));
        }
        List<RecordedLogin> logins = new ArrayList<>();
        for (long left = in.varint(); left > 0; left--) {
            logins.add(new RecordedLogin(in.text(), in.varint(), in.varint(), in.fixed64(), in.text(), Cbor.read(in)));
        }
        return new DeviceHistory(stores, logins, in.varint());
    }
}
