package io.ibid.spring;

import io.ibid.Ditto;
import io.ibid.DittoAuthenticator;
import io.ibid.DittoConfig;
import io.ibid.peer.sdk.Jackson3Mapper;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.DependsOn;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.annotation.Order;
import tools.jackson.databind.PropertyNamingStrategy;
import tools.jackson.databind.json.JsonMapper;

/** Opens the database, unless the application defines its own. Either one gets a health indicator and metrics. */
@AutoConfiguration(afterName = "org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration")
@EnableConfigurationProperties(IbidProperties.class)
public final class IbidAutoConfiguration {
    /** Runs before any bean of the application can write, also if beans are lazy. */
    @Bean
    static BeanFactoryPostProcessor ibidTransactionGuard() {
        return beans -> SpringTransactions.detect();
    }

    // The conditions of these classes depend on their order.

    @ConditionalOnBean(Ditto.class)
    @Configuration(proxyBeanMethods = false)
    @Order(1)
    static final class OwnDatabase {
        @Bean
        @Lazy(false)
        InitializingBean ibidPropertiesCheck(IbidProperties properties) {
            IbidProperties defaults =
                    new Binder(new MapConfigurationPropertySource()).bindOrCreate("ibid", IbidProperties.class);
            return () -> IbidProperties.require(
                    properties.equals(defaults),
                    "The properties ibid.* do not apply to the application's own Ditto bean; remove them or that bean");
        }
    }

    @ConditionalOnClass(JsonMapper.class)
    @ConditionalOnBean(JsonMapper.class)
    @ConditionalOnMissingBean(Ditto.class)
    @Configuration(proxyBeanMethods = false)
    @Order(2)
    static final class Mapping {
        @Bean
        ContextMapper.Choice ibidMapperChoice(IbidProperties properties, ObjectProvider<JsonMapper> mappers) {
            if (Boolean.FALSE.equals(properties.useApplicationMapper())) {
                return ContextMapper.Choice.SDK;
            }
            JsonMapper mapper = mappers.getObject();
            PropertyNamingStrategy naming = mapper.serializationConfig().getPropertyNamingStrategy();
            IbidProperties.require(
                    naming == null || properties.useApplicationMapper() != null,
                    "The application's JsonMapper has a naming strategy, which would rename the stored fields."
                            + " Set ibid.use-application-mapper=true if your documents have those names,"
                            + " or to false to store the names of your classes");
            return new ContextMapper.Choice(
                    new Jackson3Mapper(mapper),
                    "a JsonMapper with the naming %s and the modules %s"
                            .formatted(
                                    naming == null
                                            ? "of Java"
                                            : naming.getClass().getName(),
                                    mapper.registeredModules().stream()
                                            .map(module -> module.getClass().getSimpleName())
                                            .toList()));
        }
    }

    @ConditionalOnMissingBean(Ditto.class)
    @Configuration(proxyBeanMethods = false)
    @Order(3)
    static final class Database {
        @Bean
        static FinalClosing ibidClosing() {
            return new FinalClosing();
        }

        @Bean(destroyMethod = "")
        ContextMapper ibidMapper(ContextMapper.@Nullable Choice choice, FinalClosing closing) {
            ContextMapper mapper = new ContextMapper(choice == null ? ContextMapper.Choice.SDK : choice);
            closing.add(mapper::close);
            return mapper;
        }

        @Bean(destroyMethod = "")
        @DependsOn("ibidMapper")
        DatabaseLifecycle ibidDatabase(
                ConfigurableApplicationContext context,
                IbidProperties properties,
                FinalClosing closing,
                @Nullable TestSandbox test,
                ObjectProvider<DittoConfigCustomizer> customizers,
                DittoAuthenticator.@Nullable ExpirationHandler login) {
            boolean startsSync = properties.sync().autoStart() && (test == null || test.allowsSync());
            ConfiguredDatabase database = new ConfiguredDatabase(properties, startsSync, login);
            DittoConfig.Builder config = database.config();
            customizers.orderedStream().forEach(customizer -> customizer.customize(config));
            Ditto ditto = database.open(config.build());
            boolean isTemporary = test != null && test.isTemporary(ditto.getAbsolutePersistenceDirectory());
            DatabaseLifecycle lifecycle =
                    new DatabaseLifecycle(ditto, properties.sync(), isTemporary, context::isClosed);
            closing.add(lifecycle::close);
            return lifecycle;
        }

        @Bean(destroyMethod = "")
        Ditto ditto(DatabaseLifecycle owner) {
            return owner.ditto();
        }
    }

    @ConditionalOnClass(HealthIndicator.class)
    @ConditionalOnSingleCandidate(Ditto.class)
    @Configuration(proxyBeanMethods = false)
    @Order(4)
    static final class Health {
        @Bean
        @ConditionalOnEnabledHealthIndicator("ibid")
        @ConditionalOnMissingBean(name = "ibidHealthIndicator")
        IbidHealthIndicator ibidHealthIndicator(Ditto ditto) {
            return new IbidHealthIndicator(ditto);
        }
    }

    @ConditionalOnClass(MeterBinder.class)
    @ConditionalOnSingleCandidate(Ditto.class)
    @Configuration(proxyBeanMethods = false)
    @Order(5)
    static final class Metrics {
        @Bean
        @ConditionalOnMissingBean
        IbidMetrics ibidMetrics(Ditto ditto) {
            return new IbidMetrics(ditto);
        }
    }
}
