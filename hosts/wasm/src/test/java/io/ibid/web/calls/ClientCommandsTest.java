package io.ibid.web.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Cbor;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.runtime.calls.Call;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClientCommandsTest {
    private final Queue<Runnable> loop = new ArrayDeque<>();
    private final List<String> received = new ArrayList<>();
    private final List<Call> started = new ArrayList<>();
    private final ClientCommands commands = new ClientCommands(
            (client, id, kind, cbor) -> received.add(client + id + ": " + Json.write(Cbor.decode(cbor))), loop::add);

    @BeforeEach
    void register() {
        commands.calls().register("watch", call -> {
            call.emit(Value.of(started.size()));
            started.add(call);
        });
    }

    private void watch(String client, long id) {
        commands.start(client, id, "watch", Cbor.encode(Value.NULL));
    }

    private void runLoop() {
        while (!loop.isEmpty()) {
            loop.remove().run();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_call_gets_no_message_of_earlier_calls_with_its_id(boolean disconnects) {
        watch("a", 1);
        runLoop();
        for (int i = 0; i < 2; i++) {
            if (disconnects) {
                commands.disconnect("a");
            } else {
                commands.cancel("a", 1);
            }
            watch("a", 1);
        }
        started.getFirst().emit(Value.of("late"));
        started.getFirst().reply(Value.of("late"));
        runLoop();

        assertThat(received).containsExactly("a1: 0", "a1: 2");
    }

    @Test
    void other_calls_and_clients_are_not_muted() {
        watch("a", 1);
        watch("a", 2);
        watch("b", 1);
        watch("c", 1);
        runLoop();
        received.clear();
        commands.cancel("a", 1);
        commands.disconnect("c");
        started.forEach(call -> call.emit(Value.TRUE));

        assertThat(received).containsExactly("a2: true", "b1: true");
    }
}
