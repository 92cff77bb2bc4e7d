package io.ibid.spring;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.io.support.ResourcePropertySource;

/**
 * Tells what a test has asked for. Only its own properties count, and not those of the application's files or of
 * environment variables, which name the real data.
 */
final class TestProperties {
    private static final Set<String> OWN_SOURCES = Set.of(
            "Inlined Test Properties",
            "Dynamic Test Properties",
            "test",
            "commandLineArgs",
            StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);

    private final ConfigurableEnvironment environment;
    private final List<String> profiles;

    /** @param profiles those of the test's {@code ActiveProfiles} */
    TestProperties(ConfigurableEnvironment environment, List<String> profiles) {
        this.environment = environment;
        this.profiles = profiles;
    }

    boolean asksForDirectory() {
        return isOwn("ibid.directory") && !properties().directory().isEmpty();
    }

    /** Returns whether the test turns sync on, or has itself named every server and peer that sync could reach. */
    boolean asksForSync() {
        IbidProperties properties = properties();
        IbidProperties.Peers peers = properties.peers();
        List<String> routes = Stream.of(
                        properties.server().isSet() ? "ibid.server.url" : "",
                        peers.listen().isEmpty() ? "" : "ibid.peers.listen",
                        peers.connect().isEmpty() ? "" : "ibid.peers.connect",
                        peers.discovery() ? "ibid.peers.discovery" : "")
                .filter(name -> !name.isEmpty())
                .toList();
        return (isOwn("ibid.sync.auto-start") && properties.sync().autoStart())
                || (!routes.isEmpty() && routes.stream().allMatch(this::isOwn));
    }

    private IbidProperties properties() {
        return Binder.get(environment).bindOrCreate("ibid", IbidProperties.class);
    }

    /** Returns whether the value in force, which may be a list, comes from the test. */
    private boolean isOwn(String property) {
        ConfigurationPropertyName name = ConfigurationPropertyName.of(property);
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            if (source.getConfigurationProperty(name) != null
                    || source.getConfigurationProperty(name.append("[0]")) != null) {
                return source.getUnderlyingSource() instanceof PropertySource<?> underlying && isOwn(underlying);
            }
        }
        return false;
    }

    private boolean isOwn(PropertySource<?> source) {
        MutablePropertySources all = environment.getPropertySources();
        PropertySource<?> variables = PropertySource.named(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME);
        // The files of @TestPropertySource precede the variables, and those of the application's @PropertySource
        // follow.
        boolean isTestFile =
                source instanceof ResourcePropertySource && all.precedenceOf(source) < all.precedenceOf(variables);
        return OWN_SOURCES.contains(source.getName())
                || isTestFile
                || profiles.stream().anyMatch(profile -> source.getName().contains("-" + profile + "."));
    }
}
