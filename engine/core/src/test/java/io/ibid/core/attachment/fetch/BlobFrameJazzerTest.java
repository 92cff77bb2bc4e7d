package io.ibid.core.attachment.fetch;

import io.ibid.core.value.MalformedException;
import io.ibid.testkit.FuzzTarget;
import java.util.List;

/** The frames of the channel of attachments. */
class BlobFrameJazzerTest implements FuzzTarget {
    @Override
    public List<byte[]> seeds() {
        return BlobCodecTest.messages().stream().map(BlobCodec::frame).toList();
    }

    @Override
    public boolean accepts(byte[] input) {
        try {
            BlobCodec.messages(input);
            return true;
        } catch (MalformedException rejected) {
            return false;
        }
    }
}
