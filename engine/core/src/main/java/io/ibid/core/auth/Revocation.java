package io.ibid.core.auth;

import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Signatures;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.platform.Hex;
import io.ibid.core.threshold.TransportThreshold;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Json;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Sha256;
import io.ibid.core.value.Value;
import java.time.Instant;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A signed, permanent order to reject the logins that match a filter and are not newer than the order. Immutable.
 *
 * <p>The filter is a DQL condition over {@code userID}, {@code identityServiceMetadata}, {@code provider} and
 * {@code peerKey}. For a device whose key it spells out, it also covers later logins: a lost device holds a token that
 * its user's other devices still need.
 *
 * <p>Release 0.2 knows only the first two fields, and cannot decode a filter that reads another: its peers would not
 * pass the revocation on, and its members of a cluster could not open the database. So such a filter is
 * <em>wrapped</em>: the encoding has the filter {@code false}, and carries the real one in its args.
 */
public final class Revocation {

    /** The length of an {@link #id} in bytes. */
    public static final int ID_BYTES = 16;

    /** Starts the signed bytes, so that no other signature of the authority can pass for a revocation. */
    private static final String DOMAIN = "ibid revocation 1";

    private static final String USER = "userID";
    private static final String METADATA = "identityServiceMetadata";
    private static final String PROVIDER = "provider";
    private static final String PEER_KEY = "peerKey";

    private static final String WRAPPER_FILTER = "false";
    private static final String WRAPPED_FILTER = "ibid 0.3 filter";
    private static final String WRAPPED_ARGS = "args";

    /** Finds a revocation of a login. */
    public interface Lookup {
        /** Returns a revocation of the device's grant, or null if there is none. */
        @Nullable
        Revocation find(PeerKey device, Grant grant);
    }

    private final String filter;
    private final Value.Struct args;
    private final boolean isWrapped;
    private final String reason;
    private final long createdAtMs;
    private final Condition condition;
    private final byte[] signed;
    private final byte[] signature;
    private final String id;

    private Revocation(
            String encodedFilter,
            Value.Struct encodedArgs,
            String reason,
            long createdAtMs,
            UnaryOperator<byte[]> signer) {
        ByteWriter out = new ByteWriter().text(DOMAIN).text(encodedFilter);
        Cbor.write(out, encodedArgs);
        this.signed = out.text(reason).varint(createdAtMs).toByteArray();
        requireSize(signed.length);
        if (encodedFilter.equals(WRAPPER_FILTER)
                && encodedArgs.get(WRAPPED_FILTER) instanceof Value.Text(String wrappedFilter)
                && encodedArgs.get(WRAPPED_ARGS) instanceof Value.Struct wrappedArgs) {
            this.filter = wrappedFilter;
            this.args = wrappedArgs;
            this.isWrapped = true;
        } else {
            this.filter = encodedFilter;
            this.args = encodedArgs;
            this.isWrapped = false;
        }
        try {
            this.condition = new Condition(filter, args, List.of(USER, METADATA, PROVIDER, PEER_KEY));
        } catch (IbidException e) {
            throw new IbidException(ErrorCode.VALIDATION, "invalid revocation filter: " + Condition.causeOf(e), e);
        }
        this.reason = reason;
        this.createdAtMs = createdAtMs;
        this.signature = signer.apply(signed.clone());
        this.id = Hex.format(Sha256.digest().digest(signed), 0, ID_BYTES);
    }

    private static void requireSize(long signedBytes) {
        if (TransportThreshold.REVOCATION_BYTES.isExceededBy(signedBytes + Signatures.BYTES)) {
            throw new IbidException(
                    ErrorCode.VALIDATION,
                    "invalid revocation: filter, args and reason exceed " + TransportThreshold.REVOCATION_BYTES.value()
                            + " bytes; split it into several");
        }
    }

    /**
     * Creates and signs a revocation.
     *
     * @param reason empty for none
     * @param signer signs with the authority's key, as {@link Signatures#sign} does with a device's
     * @throws IbidException {@code validation/invalid} if the filter is invalid or the revocation is too large
     */
    public static Revocation create(
            String filter, Value.Struct args, String reason, long createdAtMs, UnaryOperator<byte[]> signer) {
        requireSize(filter.length());
        if (readsOnlyUser(filter, args)) {
            return new Revocation(filter, args, reason, createdAtMs, signer);
        }
        Value.Struct wrapped = Value.Struct.builder()
                .put(WRAPPED_ARGS, args)
                .put(WRAPPED_FILTER, Value.of(filter))
                .build();
        return new Revocation(WRAPPER_FILTER, wrapped, reason, createdAtMs, signer);
    }

    /**
     * Returns whether the filter reads only the two fields that release 0.2 knows. Returns false for an invalid filter,
     * which the constructor then reports.
     */
    private static boolean readsOnlyUser(String filter, Value.Struct args) {
        try {
            var unused = new Condition(filter, args, List.of(USER, METADATA));
            return true;
        } catch (IbidException e) {
            return false;
        }
    }

    /**
     * Reads what {@link #encode} wrote, without checking the signature.
     *
     * @throws IbidException for any other bytes
     */
    public static Revocation decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        if (!in.text().equals(DOMAIN)) {
            throw new MalformedException("the bytes are not a revocation");
        }
        Revocation revocation = new Revocation(
                in.text(), Grant.struct(in), in.text(), in.varint(), signed -> in.bytes(Signatures.BYTES));
        in.expectEnd();
        return revocation;
    }

    public byte[] encode() {
        return new ByteWriter().bytes(signed).bytes(signature).toByteArray();
    }

    /** Returns the same revocation, with the same id, under another authority's signature. */
    public Revocation signedBy(UnaryOperator<byte[]> signer) {
        return decode(new ByteWriter()
                .bytes(signed)
                .bytes(signer.apply(signed.clone()))
                .toByteArray());
    }

    public boolean isSignedBy(PeerKey authority, Signatures signatures) {
        return signatures.isSigned(authority, signed, signature);
    }

    /** Returns whether this revokes the device's grant. Servers, and peers that needed no login, are never revoked. */
    public boolean matches(PeerKey device, Grant grant) {
        return !grant.isServer()
                && grant.issuedAtMs() > 0
                && (grant.issuedAtMs() <= createdAtMs || names(device))
                && selects(device, grant);
    }

    /** Returns whether the filter holds for the login, regardless of when the login was issued. */
    public boolean selects(PeerKey device, Grant grant) {
        return condition.holdsFor(Value.Struct.builder()
                .put(METADATA, grant.metadata())
                .put(PEER_KEY, Value.of(device.toString()))
                .put(PROVIDER, Value.of(grant.provider()))
                .put(USER, Value.of(grant.userId()))
                .build());
    }

    /**
     * Returns whether the filter or its args spell out the device's key. Only such a device is barred for ever, and not
     * every device that a filter like {@code peerKey != :kept} selects.
     */
    public boolean names(PeerKey device) {
        return isWrapped && (filter + Json.write(args)).contains(device.toString());
    }

    /** Returns a hash of the signed bytes, in hex. */
    public String id() {
        return id;
    }

    public String filter() {
        return filter;
    }

    public Value.Struct args() {
        return args;
    }

    public String reason() {
        return reason;
    }

    public long createdAtMs() {
        return createdAtMs;
    }

    /** Returns {@code {_id, args, createdAt, filter, reason}}, for listings. */
    public Value.Struct toValue() {
        return describe().build();
    }

    /** Returns a builder with the fields of {@link #toValue}. */
    public Value.Struct.Builder describe() {
        return Value.Struct.builder()
                .put("_id", Value.of(id))
                .put("args", args)
                .put("createdAt", Value.of(Instant.ofEpochMilli(createdAtMs).toString()))
                .put("filter", Value.of(filter))
                .put("reason", Value.of(reason));
    }
}
