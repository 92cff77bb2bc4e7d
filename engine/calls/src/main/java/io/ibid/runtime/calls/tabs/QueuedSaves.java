package io.ibid.runtime.calls.tabs;

import io.ibid.core.env.Timers;
import io.ibid.runtime.calls.Call;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

/**
 * Holds back a change of the user while another page has saves to send, which belong to the present user. The calls that
 * must not overtake that change wait behind it. Loop only.
 */
public final class QueuedSaves {
    /** A frozen page delays a logout for at most this long. */
    public static final long WAIT_MS = 3_000;

    private final Timers timers;

    /** The watches {@code page.saving}, each of which is open while its page has saves to send. */
    private final List<Call> saving = new ArrayList<>();

    private final Queue<HeldCall> held = new ArrayDeque<>();
    private Timers.Timer deadline = () -> {};

    /** @param awaited the watches that were open when the call arrived */
    private record HeldCall(Call call, Runnable start, List<Call> awaited) {}

    QueuedSaves(Timers timers) {
        this.timers = timers;
    }

    void watch(Call watch) {
        saving.add(watch);
        watch.onCancel(() -> {
            saving.remove(watch);
            if (!held.isEmpty()) {
                timers.after(0, this::release); // the engine may be cancelling all calls
            }
        });
    }

    /** Starts a call after the saves that the other pages have announced, and after the held calls. */
    void afterSaves(Call call, Runnable start) {
        List<Call> others = saving.stream()
                .filter(watch -> !watch.client().equals(call.client()))
                .toList();
        submit(new HeldCall(call, start, others));
    }

    /** Starts a call after the held calls, unless it is cancelled first. A logout takes effect even if its page has gone. */
    void inOrder(Call call, Runnable start) {
        HeldCall next = new HeldCall(call, start, List.of());
        call.onCancel(() -> held.remove(next));
        submit(next);
    }

    private void submit(HeldCall call) {
        if (held.isEmpty() && call.awaited().isEmpty()) {
            call.start().run();
            return;
        }
        if (held.isEmpty()) {
            deadline = timers.after(WAIT_MS, () -> {
                saving.clear();
                release();
            });
        }
        held.add(call);
    }

    private void release() {
        while (!held.isEmpty() && held.element().awaited().stream().noneMatch(saving::contains)) {
            HeldCall next = held.remove();
            try {
                next.start().run();
            } catch (RuntimeException invalid) {
                next.call().fail(invalid);
            }
        }
        if (held.isEmpty()) {
            deadline.cancel();
        }
    }
}
