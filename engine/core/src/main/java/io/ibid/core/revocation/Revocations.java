package io.ibid.core.revocation;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Revocation;
import io.ibid.core.channel.ChannelId;
import io.ibid.core.channel.ChannelLink;
import io.ibid.core.channel.SideChannel;
import io.ibid.core.env.Env;
import io.ibid.core.env.Logs;
import io.ibid.core.env.PeerKey;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.platform.Hex;
import io.ibid.core.store.LocalState;
import io.ibid.core.store.read.SystemCollection;
import io.ibid.core.threshold.ChannelThreshold;
import io.ibid.core.threshold.TransportThreshold;
import io.ibid.core.value.Sha256;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The revocations that this peer knows. The set only grows, so two peers agree once each has sent the revocations that
 * the other lacks. A revocation takes effect as soon as it is added, and is then stored and passed on. Loop only,
 * unless a method says otherwise.
 */
public final class Revocations implements SideChannel, SystemCollection {
    private static final Logger log = Logs.of(Revocations.class);

    /** The namespace in the local state, which has each encoding under its id. */
    public static final String NAMESPACE = "revocations";

    private final Env env;
    private final LocalState state;
    private final Supplier<List<PeerKey>> authorities;
    private final Consumer<Revocation.Lookup> endSessions;
    private final SortedMap<String, Revocation> byId = new ConcurrentSkipListMap<>();
    private final Set<RevocationPeer> peers = new LinkedHashSet<>();
    private final AtomicLong version = new AtomicLong();
    private long bytes;
    private Runnable onAdded = () -> {};
    private volatile boolean isEnforced = true;

    /** Signs revocations again. Null except on a server that has retired an authority. */
    private volatile @Nullable UnaryOperator<byte[]> signer;

    /** The cached digest; null after a change, until it is needed. */
    private byte @Nullable [] digest;

    /**
     * Loads the stored revocations. Blocks; called before the loop runs.
     *
     * @param authorities the keys that may sign revocations
     * @param endSessions ends the sessions for whose login the lookup finds a revocation
     */
    public Revocations(
            Env env, LocalState state, Supplier<List<PeerKey>> authorities, Consumer<Revocation.Lookup> endSessions) {
        this.env = env;
        this.state = state;
        this.authorities = authorities;
        this.endSessions = endSessions;
        for (Value stored : state.list(NAMESPACE).values()) {
            byte[] encoded = ((Value.Binary) stored).bytes();
            Revocation revocation = Revocation.decode(encoded);
            byId.put(revocation.id(), revocation);
            bytes += encoded.length;
        }
    }

    /** Sets the listener that runs once further revocations are in effect. Call it before the loop runs. */
    public void whenAdded(Runnable listener) {
        onAdded = listener;
    }

    /** Makes this server pass later revocations on under this signature, whichever authority has signed them. */
    public void setSigner(UnaryOperator<byte[]> next) {
        signer = next;
    }

    /** Signs the revocations that were added before {@link #setSigner} again, in memory only. Any thread. */
    public void signAgain() {
        byId.replaceAll((id, revocation) -> withOwnSignature(revocation));
    }

    private Revocation withOwnSignature(Revocation revocation) {
        UnaryOperator<byte[]> own = signer;
        return own == null ? revocation : revocation.signedBy(own);
    }

    /** Applies {@code peer_certificate_revocation_check_enabled}. Revocations are stored and passed on either way. */
    public void setEnforced(boolean enforced) {
        if (enforced != isEnforced) {
            isEnforced = enforced;
            version.incrementAndGet();
            endSessions.accept(this::find);
        }
    }

    /** Returns a revocation of the grant; null if there is none, or if revocations are not enforced. Any thread. */
    public @Nullable Revocation find(PeerKey device, Grant grant) {
        return findAmong(byId.values(), device, grant);
    }

    /**
     * Returns a number that grows whenever {@link #find} may give a new result, so that a caller can cache results. Any
     * thread.
     */
    public long version() {
        return version.get();
    }

    /** Any thread. */
    public boolean isEnforced() {
        return isEnforced;
    }

    private @Nullable Revocation findAmong(Collection<Revocation> candidates, PeerKey device, Grant grant) {
        return isEnforced
                ? candidates.stream()
                        .filter(revocation -> revocation.matches(device, grant))
                        .findFirst()
                        .orElse(null)
                : null;
    }

    /** Returns all revocations, the oldest first. Any thread. */
    public List<Revocation> list() {
        return byId.values().stream()
                .sorted(Comparator.comparingLong(Revocation::createdAtMs))
                .toList();
    }

    /**
     * Adds a revocation that this peer's authority has signed.
     *
     * @param done called with null once it is durable, or with the failure. If only the storage has failed, the
     *     revocation is in effect until this peer restarts
     */
    public void add(Revocation revocation, Consumer<@Nullable Throwable> done) {
        addAll(List.of(revocation), null, done);
    }

    /**
     * Returns the encodings that the response to a login carries: the newest revocations first, as many as fit. Any
     * thread.
     *
     * @param bytesMax the size that the device has asked for
     */
    public List<byte[]> forLogin(long bytesMax) {
        List<byte[]> encodings = new ArrayList<>();
        long total = 0;
        for (Revocation revocation : list().reversed()) {
            byte[] encoded = revocation.encode();
            total += encoded.length;
            if (TransportThreshold.LOGIN_REVOCATIONS_BYTES.isExceededBy(total) || total > bytesMax) {
                break;
            }
            encodings.add(encoded);
        }
        return encodings;
    }

    /**
     * Adds the revocations that a login has brought, before that login applies.
     *
     * @param authority the authority of the new login
     * @param done called once the revocations that the authority has signed are in effect, and their write has ended
     */
    public void addFromLogin(List<byte[]> encodings, PeerKey authority, Runnable done) {
        List<Revocation> genuine = new ArrayList<>();
        env.offload().run(() -> collectGenuine(encodings, List.of(authority), genuine), invalid -> {
            if (invalid != null) {
                // The session with the server meets the same revocation, and shows it as the last error.
                log.debug("Skipped a revocation in the response to the login: {}", invalid.getMessage());
            }
            if (genuine.isEmpty()) {
                done.run();
                return;
            }
            addAll(genuine, null, failure -> {
                if (failure != null) {
                    log.error("A revocation that the login has brought was not stored: {}", failure.getMessage());
                }
                done.run();
            });
        });
    }

    private void addAll(
            List<Revocation> revocations, @Nullable RevocationPeer source, Consumer<@Nullable Throwable> done) {
        List<Revocation> added = new ArrayList<>();
        LocalState.Update update = new LocalState.Update();
        IbidException overflow = null;
        for (Revocation given : revocations) {
            Revocation revocation = withOwnSignature(given);
            byte[] encoded = revocation.encode();
            if (!byId.containsKey(revocation.id())) {
                if (ChannelThreshold.REVOCATION_LIST_BYTES.isExceededBy(bytes + encoded.length)) {
                    overflow = overflow();
                    continue;
                }
                byId.put(revocation.id(), revocation);
                bytes += encoded.length;
                digest = null;
                added.add(revocation);
            }
            update.put(NAMESPACE, revocation.id(), new Value.Binary(encoded));
        }
        version.incrementAndGet();
        endSessions.accept((device, grant) -> findAmong(added, device, grant));
        onAdded.run();
        for (RevocationPeer peer : List.copyOf(peers)) {
            if (peer != source) {
                peer.enqueue(added);
            }
        }
        IbidException rejected = overflow;
        state.update(update, failure -> done.accept(failure == null ? rejected : failure));
    }

    private static IbidException overflow() {
        return new IbidException(
                ErrorCode.VALIDATION,
                "cannot add a revocation: those of a database are limited to "
                        + ChannelThreshold.REVOCATION_LIST_BYTES.value()
                        + " bytes; reject the user at the identity provider, and let the login expire");
    }

    // ---- the side channel

    @Override
    public ChannelId id() {
        return ChannelId.REVOCATIONS;
    }

    @Override
    public Handler open(ChannelLink link) {
        if (link.isUpstream()) {
            // The two servers have different CAs, so neither could verify the other's revocations.
            return Handler.IGNORING;
        }
        RevocationPeer peer = new RevocationPeer(this, link);
        if (link.usesLogins() && !authorities.get().isEmpty()) {
            peers.add(peer);
            peer.sendDigest();
        }
        return peer;
    }

    void disconnected(RevocationPeer peer) {
        peers.remove(peer);
    }

    /** Returns all revocations in the order of their ids. */
    Collection<Revocation> all() {
        return byId.values();
    }

    /** Returns the SHA-256 of all ids. */
    byte[] digest() {
        if (digest == null) {
            digest = Sha256.digest().digest(ids());
        }
        return digest;
    }

    /**
     * Returns the {@link #digest} in hex. A device sends it with a login, so that a server with the same revocations
     * sends none. Any thread.
     */
    public String digestText() {
        return Hex.format(Sha256.digest().digest(ids()));
    }

    /** Returns all ids in ascending order, as bytes. */
    byte[] ids() {
        return Hex.parse(String.join("", byId.keySet()));
    }

    /**
     * Checks the signatures of a remote peer's revocations off the loop, and adds the genuine ones.
     *
     * @param done called with null, or with the cause for which one of them was skipped
     */
    void verifyAndAdd(List<byte[]> encodings, RevocationPeer source, Consumer<@Nullable Throwable> done) {
        List<PeerKey> trusted = authorities.get();
        List<Revocation> genuine = new ArrayList<>();
        env.offload().run(() -> collectGenuine(encodings, trusted, genuine), invalid -> {
            if (!genuine.isEmpty()) {
                addAll(genuine, source, failure -> {
                    if (failure != null) {
                        log.error("A revocation from a remote peer was not stored: {}", failure.getMessage());
                    }
                });
            }
            done.accept(invalid);
        });
    }

    /**
     * Collects the new revocations that a trusted authority has signed. Throws only after it has checked all, because
     * an honest peer may still hold the revocations of its former authority.
     */
    private void collectGenuine(List<byte[]> encodings, List<PeerKey> trusted, List<Revocation> genuine) {
        IbidException invalid = null;
        for (byte[] encoded : encodings) {
            try {
                collectIfNew(Revocation.decode(encoded), trusted, genuine);
            } catch (IbidException e) {
                invalid = e;
            }
        }
        if (invalid != null) {
            throw invalid;
        }
    }

    private void collectIfNew(Revocation revocation, List<PeerKey> trusted, List<Revocation> genuine) {
        if (!byId.containsKey(revocation.id())) {
            if (trusted.stream().noneMatch(authority -> revocation.isSignedBy(authority, env.signatures()))) {
                throw new IbidException(
                        ErrorCode.AUTHENTICATION_FAILED,
                        "no trusted authority has signed revocation " + revocation.id());
            }
            genuine.add(revocation);
        }
    }

    // ---- system:revocations

    @Override
    public String name() {
        return "revocations";
    }

    @Override
    public List<Value.Struct> rows() {
        return list().stream().map(Revocation::toValue).toList();
    }
}
