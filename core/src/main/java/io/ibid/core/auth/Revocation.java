package io.ibid.core.auth;

import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Signatures;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.threshold.LoginThreshold;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Sha256;
import io.ibid.core.value.Value;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * A signed, permanent order to reject the logins that match a filter and are not newer than the order. Immutable.
 *
 * <p>The filter is a DQL condition over {@code userID} and {@code identityServiceMetadata}.
 */
public final class Revocation {

    /** The length of an {@link #id} in bytes. */
    public static final int ID_BYTES = 16;

    /** Starts the signed bytes, so that no other signature of the authority can pass for a revocation. */
    private static final String DOMAIN = "ibid revocation 1";

    private static final String USER = "userID";
    private static final String METADATA = "identityServiceMetadata";

    private final String filter;
    private final Value.Struct args;
    private final String reason;
    private final long createdAtMs;
    private final Condition condition;
    private final byte[] signed;
    private final byte[] signature;
    private final String id;

    private Revocation(
            String filter, Value.Struct args, String reason, long createdAtMs, UnaryOperator<byte[]> signer) {
        ByteWriter out = new ByteWriter().text(DOMAIN).text(filter);
        Cbor.write(out, args);
        this.signed = out.text(reason).varint(createdAtMs).toByteArray();
        if (LoginThreshold.REVOCATION_BYTES.isExceededBy((long) signed.length + Signatures.BYTES)) {
            throw new IbidException(
                    ErrorCode.VALIDATION,
                    "invalid revocation: filter, args and reason exceed " + LoginThreshold.REVOCATION_BYTES.value()
                            + " bytes; split it into several");
        }
        try {
            this.condition = new Condition(filter, args, List.of(USER, METADATA));
        } catch (IbidException e) {
            throw new IbidException(ErrorCode.VALIDATION, "invalid revocation filter: " + Condition.causeOf(e), e);
        }
        this.filter = filter;
        this.args = args;
        this.reason = reason;
        this.createdAtMs = createdAtMs;
        this.signature = signer.apply(signed.clone());
        this.id = HexFormat.of().formatHex(Sha256.digest().digest(signed), 0, ID_BYTES);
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
        return new Revocation(filter, args, reason, createdAtMs, signer);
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

    public boolean isSignedBy(PeerKey authority, Signatures signatures) {
        return signatures.isSigned(authority, signed, signature);
    }

    /** Whether this revokes the grant. Servers, and peers that needed no login, are never revoked. */
    public boolean matches(Grant grant) {
        return !grant.isServer()
                && grant.issuedAtMs() > 0
                && grant.issuedAtMs() <= createdAtMs
                && condition.holdsFor(Value.Struct.builder()
                        .put(METADATA, grant.metadata())
                        .put(USER, Value.of(grant.userId()))
                        .build());
    }

    /** A hash of the content, in hex. */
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

    /** {@code {_id, args, createdAt, filter, reason}}, for listings. */
    public Value.Struct toValue() {
        return Value.Struct.builder()
                .put("_id", Value.of(id))
                .put("args", args)
                .put("createdAt", Value.of(Instant.ofEpochMilli(createdAtMs).toString()))
                .put("filter", Value.of(filter))
                .put("reason", Value.of(reason))
                .build();
    }
}
