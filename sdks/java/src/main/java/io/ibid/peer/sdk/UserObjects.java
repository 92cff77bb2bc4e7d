package io.ibid.peer.sdk;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.exc.InvalidDefinitionException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.platform.Host;
import java.io.IOException;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Converts an application's records and beans to plain objects, and back. It uses Jackson, whose rules and annotations
 * applications know. Jackson's classes are loaded only on first use.
 */
public final class UserObjects {
    /** The path of a cycle is as long as the stack was deep. */
    private static final int NAMED_STEPS_MAX = 16;

    /** Null until the first use. A failure in a static initializer would be explained only once. */
    private static volatile @Nullable ObjectMapper mapper;

    /** At most one of these two is set, because a replacement would ignore the settings. */
    private static volatile @Nullable Replacement replacement;

    private static boolean hasSettings;

    private UserObjects() {}

    /** A framework's mapper, which converts all objects in place of the SDK's. */
    public interface Replacement {
        void write(Object object, JsonGenerator out) throws IOException;

        <T> @Nullable T read(@Nullable Object plain, Class<T> type) throws IOException;
    }

    /** @param other null returns to the SDK's mapper */
    public static synchronized void replace(@Nullable Replacement other) {
        select(other, hasSettings);
    }

    private static void select(@Nullable Replacement other, boolean isConfigured) {
        if (other != null && isConfigured) {
            throw new IllegalStateException(
                    "Both DittoJackson.configure and Spring's JsonMapper would convert Ibid's values;"
                            + " remove that call, or set ibid.use-application-mapper=false");
        }
        replacement = other;
        hasSettings = isConfigured;
        PlainValues.setMapsEverything(other != null || isConfigured);
    }

    /** Replaces the mapper by one with the application's settings, or with none. */
    public static synchronized void configure(@Nullable Consumer<JsonMapper.Builder> settings) {
        ObjectMapper configured = newMapper(settings);
        select(replacement, settings != null);
        mapper = configured;
    }

    private static ObjectMapper mapper() {
        ObjectMapper current = mapper;
        return current != null ? current : createMapperIfAbsent();
    }

    private static synchronized ObjectMapper createMapperIfAbsent() {
        if (mapper == null) {
            mapper = newMapper(null);
        }
        return mapper;
    }

    static ObjectMapper newMapper(@Nullable Consumer<JsonMapper.Builder> settings) {
        try {
            JsonMapper.Builder builder = builder();
            if (settings != null) {
                settings.accept(builder);
            }
            return Jackson3Support.addTo(builder.build());
        } catch (LinkageError e) {
            LibraryVersions.requireJackson(e);
            throw e;
        }
    }

    /**
     * A later module takes precedence over an earlier one. Jackson's Kotlin module is not looked up, because it changes the
     * names of stored fields, and a framework may have put it on the class path.
     */
    private static JsonMapper.Builder builder() {
        return JsonMapper.builder()
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES, DeserializationFeature.ACCEPT_FLOAT_AS_INT)
                .enable(DeserializationFeature.USE_LONG_FOR_INTS)
                .addModules(new JsonTrees(), new Jdk8Optionals(), new TimeValues())
                .addModule(new SimpleModule()
                        .setSerializerModifier(new LostContent())
                        .setDeserializerModifier(new WholeFloats()))
                .addModules(Host.current().jacksonModules().stream()
                        .map(Module.class::cast)
                        .toList());
    }

    /**
     * Returns the remedy for a Kotlin class that Jackson cannot construct without a module; empty for all
     * other failures.
     */
    private static String kotlinRemedy(IOException e) {
        boolean isKotlinClass = e instanceof InvalidDefinitionException invalid
                && invalid.getType() != null
                && Arrays.stream(invalid.getType().getRawClass().getAnnotations())
                        .anyMatch(mark -> mark.annotationType().getName().equals("kotlin.Metadata"));
        return isKotlinClass
                ? "; Kotlin classes need the Kotlin SDK, or Jackson's Kotlin module in DittoJackson.configure"
                : "";
    }

    /**
     * Converts an object to lists, maps and the values that {@link PlainValues#unmapped} accepts.
     *
     * @throws IbidException {@code query/arguments-invalid}, naming the field and the class, if it has no properties or
     *     one that cannot be read
     */
    public static @Nullable Object plain(Object object, FieldPath path) {
        ObjectMapper current = mapper();
        try (TokenBuffer tokens = new TokenBuffer(current, false)) {
            Replacement other = replacement;
            if (other != null) {
                other.write(object, tokens);
            } else {
                current.writeValue(tokens, object);
            }
            return JacksonTokens.read(tokens.asParser(), path);
        } catch (IOException | IllegalArgumentException e) {
            String problem = "cannot convert an object of " + object.getClass().getName() + " to a value: " + reason(e);
            throw placeOf(e, path).invalid(problem, e);
        } catch (LinkageError e) {
            LibraryVersions.requireJackson(e);
            throw e;
        } catch (StackOverflowError e) { // Jackson catches this only in beans
            throw path.invalid("an object of " + object.getClass().getName() + " contains itself", e);
        }
    }

    private static FieldPath placeOf(Exception failure, FieldPath root) {
        FieldPath place = root;
        if (failure instanceof JsonMappingException mapping) {
            for (JsonMappingException.Reference step : mapping.getPath()) {
                if (step.getFieldName() != null && place.depth() < root.depth() + NAMED_STEPS_MAX) {
                    place = place.field(step.getFieldName());
                }
            }
        }
        return place;
    }

    /**
     * Converts a plain object to an instance of the class.
     *
     * @throws IbidException {@code validation/invalid}, naming the class and the property that does not fit
     */
    public static <T> @Nullable T as(@Nullable Object plain, Class<T> type) {
        ObjectMapper current = mapper();
        try (TokenBuffer tokens = new TokenBuffer(current, false)) {
            Replacement other = replacement;
            if (other != null) {
                return other.read(plain, type);
            }
            JacksonTokens.write(plain, tokens);
            return current.readValue(tokens.asParser(), type);
        } catch (IOException e) {
            String place = e instanceof JsonMappingException mapping
                            && !mapping.getPath().isEmpty()
                    ? " at " + mapping.getPathReference()
                    : "";
            throw new IbidException(
                    ErrorCode.VALIDATION,
                    "cannot convert the value to " + type.getSimpleName() + ": " + reason(e) + place + kotlinRemedy(e),
                    e);
        } catch (LinkageError e) {
            LibraryVersions.requireJackson(e);
            throw e;
        } catch (IllegalArgumentException e) { // a deserializer outside any property has thrown it
            throw new IbidException(
                    ErrorCode.VALIDATION,
                    "cannot convert the value to " + type.getSimpleName() + ": " + e.getMessage(),
                    e);
        }
    }

    /** Leaves out Jackson's advice to switch off a check, which would store or read a wrong value. */
    private static String reason(Exception failure) {
        String message =
                failure instanceof JsonProcessingException known ? known.getOriginalMessage() : failure.getMessage();
        return String.valueOf(message)
                .replaceFirst(" \\((to avoid exception|but could if)[^)]*\\)", "")
                .replaceFirst(
                        " by default: add Module .*",
                        ": use a string, or add a serializer and a deserializer with DittoJackson.configure");
    }
}
