package io.ibid.runtime.device;

import static io.ibid.runtime.threshold.SdkThreshold.DEVICE_NAME_BYTES;

import io.ibid.core.env.Logs;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import org.slf4j.Logger;

/** The rule for the name by which other peers show this device. */
public final class DeviceName {
    private static final Logger LOG = Logs.of(DeviceName.class);

    private DeviceName() {}

    /** Returns as many whole characters of a name as other peers accept, and warns if that is not all. */
    public static String shortened(String name) {
        CharBuffer in = CharBuffer.wrap(name);
        ByteBuffer out = ByteBuffer.allocate(DEVICE_NAME_BYTES.intValue());
        if (DEVICE_NAME_BYTES.observe(
                StandardCharsets.UTF_8.newEncoder().encode(in, out, true).isOverflow())) {
            LOG.warn(
                    "The device name is cut to {} bytes of UTF-8: {}",
                    out.capacity(),
                    name.substring(0, in.position()));
        }
        return name.substring(0, in.position());
    }
}
