package io.ibid.simulation.machine;

import io.ibid.core.auth.Grant;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/** Caches the recent grants of each thread, since decoding one compiles all its rules. */
public final class DecodedGrants {
    private static final int GRANTS_MAX = 64;
    private static final ThreadLocal<Map<ByteBuffer, Grant>> RECENT = ThreadLocal.withInitial(HashMap::new);

    private DecodedGrants() {}

    public static Grant of(byte[] encoded) {
        Map<ByteBuffer, Grant> recent = RECENT.get();
        if (recent.size() >= GRANTS_MAX) {
            recent.clear();
        }
        return recent.computeIfAbsent(ByteBuffer.wrap(encoded), first -> Grant.decode(encoded));
    }
}
