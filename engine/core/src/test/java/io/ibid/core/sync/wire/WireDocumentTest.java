package io.ibid.core.sync.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Value;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Reads the session that docs/internals/wire.md shows in bytes. */
class WireDocumentTest {

    /**
     * The frames of the example: hexadecimal digits up to two spaces, then what they are; an empty line ends a frame.
     */
    private static List<byte[]> frames() throws IOException {
        List<byte[]> frames = new ArrayList<>();
        StringBuilder digits = new StringBuilder();
        boolean isWithin = false;
        for (String line : Files.readAllLines(Path.of("../../docs/internals/wire.md"))) {
            if (line.equals("```bytes")) {
                isWithin = true;
            } else if (isWithin && (line.isEmpty() || line.equals("```"))) {
                frames.add(HexFormat.of().parseHex(digits));
                digits.setLength(0);
                isWithin = line.isEmpty();
            } else if (isWithin) {
                digits.append(line.split(" {2,}", 2)[0].replace(" ", ""));
            }
        }
        return frames;
    }

    @Test
    void the_session_in_bytes_says_what_the_document_tells() throws IOException {
        FrameReader reader = new FrameReader();
        List<Message> messages = new ArrayList<>();
        for (byte[] frame : frames()) {
            messages.addAll(FrameTest.read(reader, frame));
        }
        assertThat(messages)
                .extracting(Message::label)
                .containsExactly("HELLO", "RESUME_OK", "RESUME_OK", "CHUNK", "CUT");
        Message.Entry entry = ((Message.Chunk) messages.get(3)).entries().getFirst();
        assertThat(entry.key()).isEqualTo(SampleMessages.key("cars", "a"));
        assertThat(entry.delta().slots().toString())
                .contains("path=color", Value.of("red").toString());
        assertThat(messages.getLast()).isEqualTo(new Message.Cut(1, 0x5ec0ffee, 1, 0, 1, 1, 0, Message.NO_TAGS));
    }

    @Test
    void it_is_what_this_version_would_send() throws IOException {
        FrameReader reader = new FrameReader();
        FrameWriter writer = new FrameWriter(SampleMessages.HLC);
        for (byte[] frame : frames()) {
            for (Message message : FrameTest.read(reader, frame)) {
                if (message instanceof Message.Chunk chunk) {
                    chunk.entries().forEach(entry -> writer.lane(chunk.lane()).append(entry.key(), entry.delta()));
                }
                writer.add(message);
            }
            assertThat(writer.take()).isEqualTo(frame);
        }
    }
}
