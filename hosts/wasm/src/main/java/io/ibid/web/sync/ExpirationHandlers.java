package io.ibid.web.sync;

import io.ibid.core.env.Logs;
import io.ibid.core.value.Value;
import io.ibid.peer.transport.login.HandlerDeadline;
import io.ibid.peer.transport.login.LoginState;
import io.ibid.runtime.calls.Call;
import io.ibid.web.engine.Loop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Asks one page at a time to log in. The page that logged in last comes first, because it knows the present user. A
 * page that does not answer in time, such as a frozen one, goes to the end.
 */
final class ExpirationHandlers {
    private static final Logger LOG = Logs.of(ExpirationHandlers.class);

    private record Question(long number, Call page, HandlerDeadline deadline, Runnable done) {}

    private final Loop loop;
    private final Supplier<LoginState> state;
    private final Runnable onPagesChanged;
    private final List<Call> pages = new ArrayList<>();
    private String preferredClient = "";
    private long lastNumber;
    private @Nullable Question open;

    /** @param onPagesChanged runs when a question that went unanswered has a better chance now */
    ExpirationHandlers(Loop loop, Supplier<LoginState> state, Runnable onPagesChanged) {
        this.loop = loop;
        this.state = state;
        this.onPagesChanged = onPagesChanged;
    }

    /** A page has this watch while it has started sync and has a handler. */
    void add(Call page) {
        pages.add(page);
        page.onCancel(() -> {
            pages.remove(page);
            if (open != null && open.page().equals(page)) {
                end(open);
                loop.execute(onPagesChanged);
            }
        });
        onPagesChanged.run();
    }

    /** After a logout, no handler from before it may bring the former user back. */
    void clear() {
        pages.clear();
        open = null;
    }

    void prefer(String client) {
        preferredClient = client;
    }

    void ask(Duration left, Runnable done) {
        if (pages.isEmpty()) {
            done.run();
            return;
        }
        Call page = pages.stream()
                .filter(each -> each.client().equals(preferredClient))
                .findFirst()
                .orElse(pages.getFirst());
        Question question =
                new Question(++lastNumber, page, new HandlerDeadline(state.get().current(), left), done);
        open = question;
        page.emit(Value.Struct.EMPTY
                .with("question", Value.of(question.number()))
                .with("leftMs", Value.of(left.toMillis())));
        loop.after(HandlerDeadline.POLL_MS, () -> poll(question));
    }

    void onHandled(Call call) {
        if (open != null
                && open.number() == call.integer("question")
                && open.page().client().equals(call.client())) {
            end(open);
        }
        call.reply(Value.NULL);
    }

    private void poll(Question question) {
        if (!question.equals(open)) {
            return;
        }
        switch (question.deadline().poll(state.get().current(), state.get().isLoggingIn())) {
            case WAIT -> loop.after(HandlerDeadline.POLL_MS, () -> poll(question));
            case LOGGED_IN -> end(question);
            case LATE -> {
                question.deadline().reportLate(LOG, "of the application", "promise");
                preferredClient = "";
                pages.remove(question.page());
                pages.add(question.page());
                end(question);
            }
        }
    }

    private void end(Question question) {
        open = null;
        question.done().run();
    }
}
