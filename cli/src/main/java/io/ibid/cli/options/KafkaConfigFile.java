package io.ibid.cli.options;

import io.ibid.cli.config.SmallFile;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.FileErrors;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;

/** Reads the properties file of {@code --kafka-config}. */
public final class KafkaConfigFile {
    private KafkaConfigFile() {}

    public static Map<String, String> read(Path file) {
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(SmallFile.read(file)));
        } catch (IOException e) {
            throw CommandFailure.usage("--kafka-config " + file + " cannot be read: " + FileErrors.reason(e));
        } catch (IllegalArgumentException e) {
            throw CommandFailure.usage("--kafka-config " + file + ": " + e.getMessage());
        }
        Map<String, String> settings = new TreeMap<>();
        properties.stringPropertyNames().forEach(name -> settings.put(name, properties.getProperty(name)));
        return settings;
    }
}
