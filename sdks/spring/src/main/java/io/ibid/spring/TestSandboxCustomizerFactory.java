package io.ibid.spring;

import java.util.List;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;

/** Gives each context of Spring's tests a {@link TestSandbox}. Only {@code spring-test} loads this class. */
final class TestSandboxCustomizerFactory implements ContextCustomizerFactory {
    @Override
    public ContextCustomizer createContextCustomizer(Class<?> tests, List<ContextConfigurationAttributes> attributes) {
        return new Customizer();
    }

    /** All instances are equal, or Spring would reuse no context. */
    private record Customizer() implements ContextCustomizer {
        @Override
        public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
            TestProperties properties =
                    new TestProperties(context.getEnvironment(), List.of(configuration.getActiveProfiles()));
            RootBeanDefinition sandbox = new RootBeanDefinition(TestSandbox.class);
            sandbox.getConstructorArgumentValues().addGenericArgumentValue(properties);
            sandbox.getConstructorArgumentValues().addGenericArgumentValue(context.getBeanFactory());
            ((BeanDefinitionRegistry) context.getBeanFactory()).registerBeanDefinition("ibidTestSandbox", sandbox);
        }
    }
}
