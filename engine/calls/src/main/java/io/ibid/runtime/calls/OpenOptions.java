package io.ibid.runtime.calls;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.runtime.DatabaseConfigs;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.logging.Excerpt;
import io.ibid.runtime.version.Release;
import org.jspecify.annotations.Nullable;

/** The options with which a client opens a database. Each getter throws {@code validation/invalid} for a bad value. */
public record OpenOptions(Value.Struct fields) {
    /**
     * Decodes the options of a client.
     *
     * @throws IbidException {@code sdk/unsupported} if the client speaks another version of the calls
     */
    public static OpenOptions decode(byte[] cbor) {
        return checked(Calls.decode(cbor));
    }

    /** As {@link #decode}, for options that are decoded already. */
    public static OpenOptions checked(Value.Struct fields) {
        Value version = fields.get("callsVersion");
        if (!version.equals(Value.of(Calls.VERSION))) {
            throw new IbidException(
                    ErrorCode.SDK_UNSUPPORTED,
                    "The SDK "
                            + (version instanceof Value.Int(long given)
                                    ? "speaks version " + given
                                    : "names no version")
                            + " of the calls, and the engine of Ibid " + Release.VERSION + " speaks version "
                            + Calls.VERSION
                            + "; use an SDK and an engine of the same release");
        }
        return new OpenOptions(fields);
    }

    private Fields options() {
        return () -> fields;
    }

    private Fields connect() {
        return () -> options().struct("connect");
    }

    public String databaseId() {
        return DatabaseConfigs.checkedId(options().text("databaseID"));
    }

    public String directory() {
        return options().text("directory");
    }

    /** Returns the server at which the user logs in, or null if the database has none. */
    public @Nullable ServerAddress server() {
        String mode = connect().optionalText("mode");
        if (mode != null && !mode.equals("server") && !mode.equals("smallPeersOnly")) {
            throw new IbidException(
                    ErrorCode.VALIDATION, "`mode` must be server or smallPeersOnly, not " + Excerpt.of(mode));
        }
        return "server".equals(mode) ? ServerAddress.parse(connect().text("url")) : null;
    }

    /** Returns the key that all peers of a mesh without a server share, in PEM. */
    public @Nullable String sharedKey() {
        return connect().optionalText("privateKey");
    }

    public @Nullable String serverCaFile() {
        return connect().optionalText("serverCaFile");
    }

    public byte @Nullable [] encryptionKey() {
        return options().has("encryptionKey") ? options().bytes("encryptionKey") : null;
    }

    public Value.Struct systemParameters() {
        return options().struct("systemParameters");
    }

    /** Returns the language of the SDK. A program that names none uses {@code ibid.h} itself. */
    public String language() {
        return options().has("language") ? options().text("language") : "C";
    }

    /** Returns whether the clients share sync as the tabs of a browser do. On the Wasm they always do. */
    public boolean hasTabs() {
        return options().flag("hasTabs");
    }

    /** Returns whether the client attaches to the database if this process has it open already. */
    public boolean isShared() {
        return options().flag("isShared");
    }

    /** Returns the description of the machine, for a host that cannot find it out. */
    public Value.Struct machine() {
        return options().struct("machine");
    }
}
