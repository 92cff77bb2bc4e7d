package io.ibid.core.relay;

import io.ibid.core.auth.Permissions;
import io.ibid.core.auth.Revocation;
import io.ibid.core.auth.WritePermit;
import io.ibid.core.env.Logs;
import io.ibid.core.env.PeerKey;
import io.ibid.core.platform.Hex;
import io.ibid.core.store.LocalState;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.VersionSignature;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The verified permits of the signers that this peer knows. A signature names only its signer, so any permit of that
 * user and device can back it, and a renewal keeps old signatures valid. A device stores the permits, since it passes
 * them on. Only the loop changes them, and any thread may read them.
 */
public final class KnownPermits {
    private static final Logger log = Logs.of(KnownPermits.class);

    private static final String NAMESPACE = "permits";
    private static final int NAME_BYTES = 16;

    /** For so long after its expiry, a permit may still tell a server whose work it refuses. */
    private static final long KEPT_AFTER_EXPIRY_MS = 35 * 86_400_000L;

    /** A permit, and what this peer has found out about it. Compared by identity. */
    public final class KnownPermit {
        private final WritePermit permit;
        private final int bytes;
        private boolean isStored;

        /** The {@link #revocationCount} at the last check, negated if the permit was revoked; 0 before the first. */
        private volatile int checkedAt;

        private KnownPermit(WritePermit permit) {
            this.permit = permit;
            this.bytes = permit.encode().length;
        }

        public WritePermit permit() {
            return permit;
        }

        /** Returns whether the permit is neither expired nor revoked. */
        public boolean isValid() {
            int count = revocationCount.get();
            int checked = checkedAt;
            if (Math.abs(checked) != count) {
                checked = revocations.find(permit.device(), permit.login()) == null ? count : -count;
                checkedAt = checked;
            }
            return checked > 0 && !permit.login().isExpiredAt(wallMs.getAsLong());
        }

        public boolean covers(DocumentKey key) {
            return permit.login().permissions().mayWrite(key.collection(), key.id());
        }

        private boolean isOutdated() {
            return permit.login().isExpiredAt(wallMs.getAsLong() - KEPT_AFTER_EXPIRY_MS);
        }

        private String name() {
            return Hex.format(permit.signature().bytes(), 0, NAME_BYTES);
        }
    }

    private final PeerKey self;
    private final LongSupplier wallMs;

    /** By {@link VersionSignature#signerId}. The lists are immutable, and end with the permit that has arrived last. */
    private final Map<Long, List<KnownPermit>> bySigner = new ConcurrentSkipListMap<>();

    /** In the order of their arrival. */
    private final Set<KnownPermit> all = new LinkedHashSet<>();

    /** Those of this device's users, in the same order. */
    private final Set<KnownPermit> own = new LinkedHashSet<>();

    /** The stored permits that were too old to be loaded. The next write removes them. */
    private final List<String> outdated = new ArrayList<>();

    private long bytes;
    private volatile boolean hasStored;
    private volatile Revocation.Lookup revocations = (device, grant) -> null;
    private final AtomicInteger revocationCount = new AtomicInteger(1);

    /** Null at a server, to which each session brings the permits that it needs. */
    private @Nullable LocalState storage;

    private Runnable onStored = () -> {};

    public KnownPermits(PeerKey self, LongSupplier wallMs) {
        this.self = self;
        this.wallMs = wallMs;
    }

    /**
     * Loads the stored permits, and stores the later ones. Blocks; called before the loop runs.
     *
     * @param listener called after each later one
     */
    public void storeIn(LocalState state, Runnable listener) {
        List<KnownPermit> stored = new ArrayList<>();
        state.list(NAMESPACE).forEach((name, value) -> {
            KnownPermit known = new KnownPermit(WritePermit.decode(((Value.Binary) value).bytes()));
            if (known.isOutdated()) {
                outdated.add(name);
            } else {
                stored.add(known);
            }
        });
        stored.sort((one, other) -> Long.compare(
                one.permit.login().issuedAtMs(), other.permit.login().issuedAtMs()));
        for (KnownPermit known : stored) {
            markStored(known);
            put(known).forEach(dropped -> outdated.add(dropped.name()));
        }
        storage = state;
        onStored = listener;
    }

    public void setRevocations(Revocation.Lookup lookup) {
        revocations = lookup;
        onRevocationsChanged();
    }

    public void onRevocationsChanged() {
        revocationCount.incrementAndGet();
    }

    public static long signerIdOf(WritePermit permit) {
        return VersionSignature.signerIdOf(permit.device(), permit.login().userId());
    }

    /**
     * Returns whether this device has stored a permit, and so may hold signatures of other devices or of its former
     * users. In a mesh of writers, none does.
     */
    boolean hasStored() {
        return hasStored;
    }

    /** Returns the permits of this device's present and former users. Loop only. */
    Iterable<KnownPermit> ofOwnDevice() {
        return own;
    }

    /** Returns the rights of the valid permits that a user has for this device. */
    public List<Permissions> rightsOfOwnUser(String userId) {
        return bySigner.getOrDefault(VersionSignature.signerIdOf(self, userId), List.of()).stream()
                .filter(KnownPermit::isValid)
                .map(known -> known.permit.login().permissions())
                .toList();
    }

    /** Returns the signer's permits from these authorities, valid or not. */
    public List<KnownPermit> of(long signerId, List<PeerKey> authorities) {
        return bySigner.getOrDefault(signerId, List.of()).stream()
                .filter(known -> authorities.contains(known.permit.authority()))
                .toList();
    }

    /** Returns whether a valid permit lets the signer write the document. */
    boolean entitle(long signerId, List<PeerKey> authorities, DocumentKey key) {
        for (KnownPermit known : bySigner.getOrDefault(signerId, List.of())) {
            if (authorities.contains(known.permit.authority()) && known.isValid() && known.covers(key)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the permit allows anything that the known ones do not, so that it is worth verifying. */
    public boolean isNew(WritePermit permit) {
        return bySigner.getOrDefault(signerIdOf(permit), List.of()).stream()
                .noneMatch(known -> replaces(known.permit, permit));
    }

    private static boolean replaces(WritePermit later, WritePermit earlier) {
        return later.authority().equals(earlier.authority())
                && later.hasSets() == earlier.hasSets()
                && later.login().issuedAtMs() >= earlier.login().issuedAtMs()
                && later.login().permissions().equals(earlier.login().permissions());
    }

    /** Adds a permit of this peer's own login, which is stored with that login. */
    public void addOwn(WritePermit permit) {
        if (isNew(permit)) {
            store(null, put(new KnownPermit(permit)));
        }
    }

    /** Stores the permits of a login that ends, so that a later user can deliver its work. They open no session. */
    public void keepOwn(List<WritePermit> leaving) {
        for (KnownPermit known : own) {
            if (!known.isStored && leaving.stream().anyMatch(permit -> replaces(known.permit, permit))) {
                store(known, List.of());
            }
        }
    }

    /** Adds a permit that is {@linkplain #isNew new}, and whose signature is verified. */
    public void add(WritePermit permit) {
        KnownPermit added = new KnownPermit(permit);
        store(added, put(added));
        onStored.run();
    }

    /** Drops a server's outdated permits. A device drops its stored ones when it opens. */
    public void expire() {
        if (storage == null) {
            all.stream()
                    .filter(known -> known.isOutdated() && !own.contains(known))
                    .toList()
                    .forEach(this::remove);
        }
    }

    /** Returns the permits that the added one replaces, or displaces at a bound. */
    private List<KnownPermit> put(KnownPermit added) {
        long signer = signerIdOf(added.permit);
        List<KnownPermit> ofSigner = new ArrayList<>(bySigner.getOrDefault(signer, List.of()));
        List<KnownPermit> dropped = new ArrayList<>(ofSigner);
        dropped.removeIf(known -> !replaces(added.permit, known.permit));
        if (SyncThreshold.PERMITS_PER_SIGNER.isReachedBy(ofSigner.size() - dropped.size())) {
            dropped.add(ofSigner.stream()
                    .min(Comparator.comparing(KnownPermit::isValid)
                            .thenComparingLong(known -> known.permit.login().issuedAtMs()))
                    .orElseThrow());
        }
        ofSigner.add(added);
        bySigner.put(signer, List.copyOf(ofSigner));
        all.add(added);
        if (added.permit.device().equals(self)) {
            own.add(added);
        }
        bytes += added.bytes;
        dropped.forEach(this::remove);
        while (SyncThreshold.KNOWN_PERMITS_BYTES.isExceededBy(bytes)) {
            KnownPermit displaced = displacedBy(added);
            if (displaced == null) {
                break;
            }
            dropped.add(displaced);
            remove(displaced);
        }
        return dropped;
    }

    /**
     * Returns the earliest lapsed permit, else the earliest one of another device, else null. A valid permit of this
     * device stays, because no neighbour need have it, and its user's work cannot be delivered without it.
     */
    private @Nullable KnownPermit displacedBy(KnownPermit added) {
        KnownPermit foreign = null;
        for (KnownPermit known : all) {
            if (known.equals(added)) {
                continue;
            }
            if (!known.isValid()) {
                return known;
            }
            if (foreign == null && !own.contains(known)) {
                foreign = known;
            }
        }
        return foreign;
    }

    private void remove(KnownPermit dropped) {
        if (!all.remove(dropped)) {
            return;
        }
        own.remove(dropped);
        bytes -= dropped.bytes;
        long signer = signerIdOf(dropped.permit);
        List<KnownPermit> rest = new ArrayList<>(bySigner.getOrDefault(signer, List.of()));
        rest.remove(dropped);
        if (rest.isEmpty()) {
            bySigner.remove(signer);
        } else {
            bySigner.put(signer, List.copyOf(rest));
        }
    }

    private void markStored(KnownPermit known) {
        known.isStored = true;
        hasStored = true; // the present login's permits are stored only when it ends
    }

    /** The write precedes that of any unit whose entries need the permit. */
    private void store(@Nullable KnownPermit added, List<KnownPermit> dropped) {
        dropped.stream().filter(known -> known.isStored).forEach(known -> outdated.add(known.name()));
        if (storage == null || (added == null && outdated.isEmpty())) {
            return;
        }
        LocalState.Update update = new LocalState.Update();
        outdated.forEach(name -> update.remove(NAMESPACE, name));
        outdated.clear();
        if (added != null) {
            markStored(added);
            update.put(NAMESPACE, added.name(), new Value.Binary(added.permit.encode()));
        }
        storage.update(update, failure -> {
            if (failure != null) {
                log.warn(
                        "Cannot store a permit, so its user's changes may not be passed on after a restart: {}",
                        failure.getMessage());
            }
        });
    }
}
