package io.ibid;

import io.ibid.core.platform.AboveApi26;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A future that knows whether any code receives its failure, either from it or from a stage that is derived from it.
 * Thread-safe.
 */
class TrackedStage<T> extends CompletableFuture<T> {
    private static final String OVERRIDE = "Only an app whose Android has the overridden method can call it";

    /** An application may keep a failed stage, and derive others from it for ever. */
    private static final int DERIVED_AFTER_FAILURE_MAX = 64;

    /** The stages that fail if this one does. While this one is incomplete, each stands for one of its dependents. */
    private final List<TrackedStage<?>> derived = new ArrayList<>(0);

    private final Runnable beforeInspection;
    private volatile boolean hasHandler;
    private volatile boolean wasInspected;

    TrackedStage() {
        this(stage -> {});
    }

    /** @param beforeInspection gets this stage before it, or one derived from it, reports whether it is complete */
    TrackedStage(Consumer<TrackedStage<?>> beforeInspection) {
        this.beforeInspection = () -> beforeInspection.accept(this);
    }

    private TrackedStage(TrackedStage<?> source) {
        this.beforeInspection = source.beforeInspection;
    }

    /** Returns whether a failure certainly reaches the application's code. */
    final boolean isHandled() {
        return reaches(stage -> stage.hasHandler);
    }

    /** Also counts a future that cannot be tracked, such as that of {@code allOf}, while this stage is incomplete. */
    final boolean isObserved() {
        return reaches(stage -> stage.hasHandler || stage.hasUntrackedDependent());
    }

    /** Returns whether this stage is incomplete, and the application has asked that of it or of a derived one. */
    final boolean isPolled() {
        return !super.isDone() && reaches(stage -> stage.wasInspected);
    }

    private boolean hasUntrackedDependent() {
        synchronized (derived) {
            return getNumberOfDependents() > derived.size();
        }
    }

    /** A loop of statements makes a chain of any length, so this search does not recurse. */
    private boolean reaches(Predicate<TrackedStage<?>> wanted) {
        Set<TrackedStage<?>> visited = new HashSet<>();
        Queue<TrackedStage<?>> due = new ArrayDeque<>();
        for (TrackedStage<?> stage = this; stage != null; stage = due.poll()) {
            if (stage.passesFailure() && visited.add(stage)) {
                if (wanted.test(stage)) {
                    return true;
                }
                synchronized (stage.derived) {
                    due.addAll(stage.derived);
                }
            }
        }
        return false;
    }

    private boolean passesFailure() {
        return !super.isDone() || (super.isCompletedExceptionally() && !isCancelled());
    }

    private <U> CompletableFuture<U> link(CompletableFuture<U> next) {
        if (next instanceof TrackedStage<U> tracked) {
            synchronized (derived) {
                if (!super.isDone() || (passesFailure() && derived.size() < DERIVED_AFTER_FAILURE_MAX)) {
                    derived.add(tracked);
                }
            }
        } else {
            hasHandler = true; // an old Android does not call newIncompleteFuture, and a handler may follow
        }
        return next;
    }

    /** Derives a stage with a second source. That source feeds a junction, because the stage does not exist yet. */
    private static <U> CompletableFuture<U> joined(Function<TrackedStage<?>, CompletableFuture<U>> derive) {
        TrackedStage<?> junction = new TrackedStage<>();
        return junction.link(derive.apply(junction));
    }

    private static <S extends CompletionStage<?>> S feed(S source, TrackedStage<?> junction) {
        if (source instanceof TrackedStage<?> tracked) {
            var unused = tracked.link(junction);
        }
        return source;
    }

    @Override
    @AboveApi26(OVERRIDE)
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return link(new TrackedStage<>(this));
    }

    // ---- methods that inspect the stage

    @Override
    public boolean isDone() {
        wasInspected = true;
        beforeInspection.run();
        return super.isDone();
    }

    @Override
    public boolean isCompletedExceptionally() {
        boolean hasFailed = isDone() && super.isCompletedExceptionally();
        if (hasFailed) {
            hasHandler = true;
        }
        return hasFailed;
    }

    @Override
    public T getNow(T valueIfAbsent) {
        return isDone() ? join() : valueIfAbsent;
    }

    /** JDK 17 lacks the overridden method, so this one cannot call it. */
    @Override
    public Throwable exceptionNow() {
        if (!isCompletedExceptionally() || isCancelled()) {
            throw new IllegalStateException("The stage has not failed");
        }
        Throwable failure = handle((value, thrown) -> thrown).join();
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    // ---- methods that give the failure to the application

    @Override
    public T join() {
        hasHandler = true;
        return super.join();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        hasHandler = true;
        return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        try {
            return isDone() ? get() : super.get(timeout, unit);
        } catch (ExecutionException e) { // a caller whose wait times out has not seen the failure
            hasHandler = true;
            throw e;
        }
    }

    @Override
    public <U> CompletableFuture<U> handle(BiFunction<? super T, Throwable, ? extends U> handler) {
        hasHandler = true;
        return super.handle(handler);
    }

    @Override
    public <U> CompletableFuture<U> handleAsync(BiFunction<? super T, Throwable, ? extends U> handler) {
        hasHandler = true;
        return super.handleAsync(handler);
    }

    @Override
    public <U> CompletableFuture<U> handleAsync(
            BiFunction<? super T, Throwable, ? extends U> handler, Executor executor) {
        hasHandler = true;
        return super.handleAsync(handler, executor);
    }

    @Override
    public CompletableFuture<T> whenComplete(BiConsumer<? super T, ? super Throwable> handler) {
        hasHandler = true;
        return super.whenComplete(handler);
    }

    @Override
    public CompletableFuture<T> whenCompleteAsync(BiConsumer<? super T, ? super Throwable> handler) {
        hasHandler = true;
        return super.whenCompleteAsync(handler);
    }

    @Override
    public CompletableFuture<T> whenCompleteAsync(BiConsumer<? super T, ? super Throwable> handler, Executor executor) {
        hasHandler = true;
        return super.whenCompleteAsync(handler, executor);
    }

    @Override
    public CompletableFuture<T> exceptionally(Function<Throwable, ? extends T> handler) {
        hasHandler = true;
        return super.exceptionally(handler);
    }

    @Override
    @AboveApi26(OVERRIDE)
    public CompletableFuture<T> exceptionallyAsync(Function<Throwable, ? extends T> handler) {
        hasHandler = true;
        return super.exceptionallyAsync(handler);
    }

    @Override
    @AboveApi26(OVERRIDE)
    public CompletableFuture<T> exceptionallyAsync(Function<Throwable, ? extends T> handler, Executor executor) {
        hasHandler = true;
        return super.exceptionallyAsync(handler, executor);
    }

    @Override
    @AboveApi26(OVERRIDE)
    public CompletableFuture<T> exceptionallyCompose(Function<Throwable, ? extends CompletionStage<T>> handler) {
        hasHandler = true;
        TrackedStage<?> junction = new TrackedStage<>();
        return junction.link(super.exceptionallyCompose(failure -> feed(handler.apply(failure), junction)));
    }

    @Override
    @AboveApi26(OVERRIDE)
    public CompletableFuture<T> exceptionallyComposeAsync(Function<Throwable, ? extends CompletionStage<T>> handler) {
        hasHandler = true;
        TrackedStage<?> junction = new TrackedStage<>();
        return junction.link(super.exceptionallyComposeAsync(failure -> feed(handler.apply(failure), junction)));
    }

    @Override
    @AboveApi26(OVERRIDE)
    public CompletableFuture<T> exceptionallyComposeAsync(
            Function<Throwable, ? extends CompletionStage<T>> handler, Executor executor) {
        hasHandler = true;
        TrackedStage<?> junction = new TrackedStage<>();
        return junction.link(
                super.exceptionallyComposeAsync(failure -> feed(handler.apply(failure), junction), executor));
    }

    // ---- methods that pass on the failure of a second stage

    @Override
    public <U> CompletableFuture<U> thenCompose(Function<? super T, ? extends CompletionStage<U>> next) {
        Objects.requireNonNull(next);
        return joined(junction -> super.thenCompose(value -> feed(next.apply(value), junction)));
    }

    @Override
    public <U> CompletableFuture<U> thenComposeAsync(Function<? super T, ? extends CompletionStage<U>> next) {
        Objects.requireNonNull(next);
        return joined(junction -> super.thenComposeAsync(value -> feed(next.apply(value), junction)));
    }

    @Override
    public <U> CompletableFuture<U> thenComposeAsync(
            Function<? super T, ? extends CompletionStage<U>> next, Executor executor) {
        Objects.requireNonNull(next);
        return joined(junction -> super.thenComposeAsync(value -> feed(next.apply(value), junction), executor));
    }

    @Override
    public <U, V> CompletableFuture<V> thenCombine(
            CompletionStage<? extends U> other, BiFunction<? super T, ? super U, ? extends V> action) {
        return joined(junction -> super.thenCombine(feed(other, junction), action));
    }

    @Override
    public <U, V> CompletableFuture<V> thenCombineAsync(
            CompletionStage<? extends U> other, BiFunction<? super T, ? super U, ? extends V> action) {
        return joined(junction -> super.thenCombineAsync(feed(other, junction), action));
    }

    @Override
    public <U, V> CompletableFuture<V> thenCombineAsync(
            CompletionStage<? extends U> other,
            BiFunction<? super T, ? super U, ? extends V> action,
            Executor executor) {
        return joined(junction -> super.thenCombineAsync(feed(other, junction), action, executor));
    }

    @Override
    public <U> CompletableFuture<Void> thenAcceptBoth(
            CompletionStage<? extends U> other, BiConsumer<? super T, ? super U> action) {
        return joined(junction -> super.thenAcceptBoth(feed(other, junction), action));
    }

    @Override
    public <U> CompletableFuture<Void> thenAcceptBothAsync(
            CompletionStage<? extends U> other, BiConsumer<? super T, ? super U> action) {
        return joined(junction -> super.thenAcceptBothAsync(feed(other, junction), action));
    }

    @Override
    public <U> CompletableFuture<Void> thenAcceptBothAsync(
            CompletionStage<? extends U> other, BiConsumer<? super T, ? super U> action, Executor executor) {
        return joined(junction -> super.thenAcceptBothAsync(feed(other, junction), action, executor));
    }

    @Override
    public CompletableFuture<Void> runAfterBoth(CompletionStage<?> other, Runnable action) {
        return joined(junction -> super.runAfterBoth(feed(other, junction), action));
    }

    @Override
    public CompletableFuture<Void> runAfterBothAsync(CompletionStage<?> other, Runnable action) {
        return joined(junction -> super.runAfterBothAsync(feed(other, junction), action));
    }

    @Override
    public CompletableFuture<Void> runAfterBothAsync(CompletionStage<?> other, Runnable action, Executor executor) {
        return joined(junction -> super.runAfterBothAsync(feed(other, junction), action, executor));
    }
}
