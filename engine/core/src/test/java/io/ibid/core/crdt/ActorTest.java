package io.ibid.core.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class ActorTest {

    private static final DocumentId ID = DocumentId.of(Value.of("x"));

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    @Test
    void an_initial_actor_is_a_function_of_collection_id_and_content() {
        Actor actor = Actor.initial("cars", ID, ascii("content"));
        assertThat(actor.isInitial()).isTrue();
        assertThat(Actor.initial("cars", ID, ascii("content"))).isEqualTo(actor);
        assertThat(Actor.initial("cart", ID, ascii("content"))).isNotEqualTo(actor);
        assertThat(Actor.initial("cars", DocumentId.of(Value.of("y")), ascii("content")))
                .isNotEqualTo(actor);
        assertThat(Actor.initial("cars", ID, ascii("kontent"))).isNotEqualTo(actor);
    }
}
