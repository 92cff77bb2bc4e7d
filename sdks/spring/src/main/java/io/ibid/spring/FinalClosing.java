package io.ibid.spring;

import java.util.ArrayDeque;
import java.util.Deque;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Closes the database and its mapper after all beans of the application, including those that only look the database up.
 * Spring creates a {@link BeanFactoryPostProcessor} before those beans, and destroys beans in reverse order.
 */
final class FinalClosing implements BeanFactoryPostProcessor, AutoCloseable {
    private final Deque<Runnable> steps = new ArrayDeque<>();

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {}

    /** Adds a step, which runs before those that were added earlier. */
    synchronized void add(Runnable step) {
        steps.push(step);
    }

    @Override
    public synchronized void close() {
        Runnable step = steps.poll();
        if (step != null) {
            try {
                step.run();
            } finally {
                close();
            }
        }
    }
}
