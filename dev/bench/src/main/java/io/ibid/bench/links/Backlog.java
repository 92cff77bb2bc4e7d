package io.ibid.bench.links;

import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;

/** Documents that one side writes while the other is offline. Their text is random, so LZ4 cannot compress it. */
public record Backlog(int commits, int documentsPerCommit, int documentBytes) {
    public int documents() {
        return commits * documentsPerCommit;
    }

    public long bytes() {
        return (long) documents() * documentBytes;
    }

    /**
     * Returns the documents of one commit, which are the same at every call. Their ids count from 0 over all commits.
     */
    public List<Value> commit(int number) {
        List<Value> documents = new ArrayList<>();
        for (int id = number * documentsPerCommit; documents.size() < documentsPerCommit; id++) {
            byte[] noise = new byte[documentBytes * 3 / 4];
            new Random(id).nextBytes(noise);
            documents.add(Value.Struct.builder()
                    .put("_id", Value.of(id))
                    .put("text", Value.of(Base64.getEncoder().encodeToString(noise)))
                    .build());
        }
        return documents;
    }
}
