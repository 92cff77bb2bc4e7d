package io.ibid.spring;

import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestExecutionListener;

/** Tells the threads of Spring's tests from those of plain tests, which a cached context outlives. Only {@code spring-test} loads this class. */
final class SpringTestThreads implements TestExecutionListener {
    @Override
    public void beforeTestClass(TestContext context) {
        TestSandbox.IS_IN_SPRING_TEST.set(true);
    }

    @Override
    public void beforeTestMethod(TestContext context) {
        TestSandbox.IS_IN_SPRING_TEST.set(true);
    }

    @Override
    public void afterTestClass(TestContext context) {
        TestSandbox.IS_IN_SPRING_TEST.remove();
    }
}
