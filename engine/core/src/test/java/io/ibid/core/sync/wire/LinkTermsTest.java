package io.ibid.core.sync.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import org.junit.jupiter.api.Test;

class LinkTermsTest {
    private static final LinkTerms TERMS = new LinkTerms(LinkTerms.Origin.CHOSEN, 300);

    private static byte[] firstFrame(LinkTerms terms) {
        FrameWriter writer = new FrameWriter(0);
        writer.add(SampleMessages.hello());
        writer.addIntroduction(new byte[] {'{', '}'});
        writer.addLinkTerms(terms);
        return writer.take();
    }

    private static LinkTerms read(byte[] frame) {
        FrameReader reader = new FrameReader();
        reader.open(frame);
        assertThat(reader.next()).isInstanceOf(Message.Hello.class);
        LinkTerms terms = reader.linkTerms(frame);
        assertThat(reader.next()).as("sessions skip the message").isNull();
        return terms;
    }

    @Test
    void the_terms_follow_the_introduction_unless_they_say_nothing() {
        byte[] plain = firstFrame(LinkTerms.NONE);
        byte[] frame = firstFrame(TERMS);
        assertThat(Arrays.copyOfRange(frame, plain.length, frame.length)).containsExactly(0x88, 3, 2, 0xac, 2);
        assertThat(read(frame)).isEqualTo(TERMS);
        assertThat(read(plain)).isEqualTo(LinkTerms.NONE);
        assertThat(FrameReader.introduction(frame)).containsExactly('{', '}');
    }

    @Test
    void truncated_terms_and_an_unknown_origin_break_the_protocol() {
        byte[] frame = firstFrame(TERMS);
        assertThatThrownBy(() -> read(Arrays.copyOf(frame, frame.length - 1))).isInstanceOf(ProtocolException.class);
        frame[frame.length - 3] = 3;
        assertThatThrownBy(() -> read(frame)).isInstanceOf(ProtocolException.class);
    }
}
