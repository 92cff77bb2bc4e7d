package io.ibid.cli.demo;

import io.ibid.cli.client.ApiClient;
import io.ibid.cli.client.HttpStatementClient;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Sha256;
import io.ibid.core.value.Value;
import io.ibid.transfer.client.StatementResult;
import java.security.MessageDigest;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** The server or a peer of the demo, driven over HTTP. Thread-safe. */
final class Member implements AutoCloseable {
    static final String COUNT = "SELECT COUNT(*) AS n FROM " + Documents.COLLECTION;

    private final String name;
    private final Endpoint endpoint;
    private final ApiClient api;
    private final HttpStatementClient client;
    private final Value peerKey;

    /** Takes ownership of the endpoint, and closes it if it does not respond. */
    Member(String name, Endpoint endpoint, String apiKey) {
        this.name = name;
        this.endpoint = endpoint;
        this.api = new ApiClient(endpoint.url(), null, apiKey);
        this.client = new HttpStatementClient(api);
        try {
            this.peerKey = api.call("GET", "whoami", null).get("peerKey");
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Returns the key under which the mesh lists this member. */
    Value peerKey() {
        return peerKey;
    }

    String name() {
        return name;
    }

    String url() {
        return endpoint.url();
    }

    /** Returns the address at which this member listens for peers. */
    String peerAddress() {
        return endpoint.peerAddress();
    }

    boolean isAlive() {
        return endpoint.isAlive();
    }

    void execute(String statement) {
        execute(statement, Value.Struct.EMPTY);
    }

    void execute(String statement, Value.Struct arguments) {
        client.execute(statement, arguments).close();
    }

    /** Returns the only row of a query, or null. */
    Value.@Nullable Struct row(String query, Value.Struct arguments) {
        try (StatementResult result = client.execute(query, arguments)) {
            return result.next();
        }
    }

    ObservedNumber observe(String query) {
        return ObservedNumber.start(name, api, query);
    }

    long count() {
        Value.Struct row = row(COUNT, Value.Struct.EMPTY);
        return row != null && row.get("n") instanceof Value.Int n ? n.value() : 0;
    }

    /** Returns a hash of all documents, in the order of their ids. */
    String fingerprint() {
        try (StatementResult result = client.execute("SELECT * FROM " + Documents.COLLECTION, Value.Struct.EMPTY)) {
            MessageDigest digest = Sha256.digest();
            for (Value.Struct row = result.next(); row != null; row = result.next()) {
                digest.update(Cbor.encode(row));
            }
            return HexFormat.of().formatHex(digest.digest(), 0, 8);
        }
    }

    @Override
    public void close() {
        client.close();
        endpoint.close();
    }
}
