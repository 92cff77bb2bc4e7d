package io.ibid.core.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.storage.file.DamagedFileException;
import io.ibid.core.store.Commit;
import io.ibid.core.store.Decided;
import io.ibid.core.store.read.Published;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class CommitPipelineTest {
    /** The fsyncs in flight. The test completes each one. */
    private final List<Consumer<Throwable>> syncs = new ArrayList<>();

    private final List<Throwable> broken = new ArrayList<>();
    private final List<Decided> answers = new ArrayList<>();
    private final CommitPipeline pipeline = new CommitPipeline(
            new MemoryStorage(), (work, then) -> syncs.add(then), new Nowhere(), broken::add, broken::add);

    private record Nowhere() implements CommitPipeline.Publisher {
        @Override
        public void publish(Commit commit) {}

        @Override
        public void publish(Published state) {}
    }

    @Test
    void an_answer_about_what_is_on_disk_comes_at_once() {
        pipeline.after(7, false, answers::add);
        assertThat(answers).containsExactly(new Decided.NothingToDo(7));
    }

    @Test
    void closing_fails_the_writes_that_wait_for_an_fsync() {
        pipeline.after(7, true, answers::add);
        pipeline.after(7, true, answers::add);
        Throwable closed = new IllegalStateException("closed");

        pipeline.close(closed);

        assertThat(answers).hasSize(2).allMatch(new Decided.Failed(closed)::equals);
        assertThat(broken).isEmpty();
    }

    /** The SDK repeats a statement that has met a damaged file, and would so apply it twice. */
    @Test
    void no_written_change_fails_as_if_damage_had_left_it_without_effect() {
        pipeline.after(7, true, answers::add);
        syncs.removeFirst().accept(new DamagedFileException("damaged"));
        pipeline.after(7, true, answers::add);
        assertThat(answers)
                .hasSize(2)
                .allMatch(answer ->
                        answer instanceof Decided.Failed(Throwable cause) && !(cause instanceof DamagedFileException));
    }

    /** The local data that it was compared with was written before the failed fsync, and may not be on disk. */
    @Test
    void nothing_is_confirmed_any_more_once_a_sync_has_failed() {
        pipeline.after(7, true, answers::add);
        assertThat(answers).isEmpty();
        Throwable failure = new IllegalStateException("disk");
        syncs.removeFirst().accept(failure);
        pipeline.after(7, false, answers::add);
        pipeline.after(7, true, answers::add);
        assertThat(answers).hasSize(3).allMatch(new Decided.Failed(failure)::equals);
        assertThat(broken).containsExactly(failure);
        assertThat(syncs).as("another sync would prove nothing").isEmpty();
    }
}
