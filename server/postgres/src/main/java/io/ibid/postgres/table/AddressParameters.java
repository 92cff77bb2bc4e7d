package io.ibid.postgres.table;

import io.ibid.server.http.Fields;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGProperty;

/** The parameters of an address, with the names and meanings of libpq. None names a file or a class. Immutable. */
final class AddressParameters {
    private static final String TLS_MODE = "sslmode";

    /** @param property null if the parameter only changes the default of {@code sslmode} */
    private record Parameter(
            String name, String values, @Nullable PGProperty property) {}

    private static final List<Parameter> KNOWN = List.of(
            new Parameter(TLS_MODE, "disable|prefer|require|verify-ca|verify-full", PGProperty.SSL_MODE),
            new Parameter("ssl", "true", null),
            new Parameter("sslrootcert", "system", null),
            new Parameter("sslnegotiation", "postgres|direct", PGProperty.SSL_NEGOTIATION),
            new Parameter("channel_binding", "disable|prefer|require", PGProperty.CHANNEL_BINDING),
            new Parameter("gssencmode", "disable", PGProperty.GSS_ENC_MODE),
            new Parameter("connect_timeout", "[1-9][0-9]{0,2}", PGProperty.CONNECT_TIMEOUT),
            new Parameter("application_name", ".{1,63}", PGProperty.APPLICATION_NAME),
            new Parameter("options", ".{1,1000}", PGProperty.OPTIONS));

    private final Map<String, String> given = new HashMap<>();
    private final boolean choosesTlsMode;

    /** No error quotes a value, which may be a secret. */
    AddressParameters(@Nullable String query, boolean hasCa) {
        for (String pair : query == null ? new String[0] : query.split("&", -1)) {
            add(pair);
        }
        boolean trustsSystem = given.containsKey("sslrootcert");
        choosesTlsMode = hasCa || trustsSystem || given.containsKey(TLS_MODE);
        String usual = given.containsKey("ssl") ? "require" : "prefer";
        given.putIfAbsent(TLS_MODE, hasCa || trustsSystem ? "verify-full" : usual);
        String mode = tlsMode();
        boolean mayBePlain = mode.equals("disable") || mode.equals("prefer");
        if (hasCa && mayBePlain) {
            throw Fields.invalid("\"ca\" has no effect with sslmode=" + mode + "; use sslmode=verify-full");
        }
        if (trustsSystem && (hasCa || !mode.equals("verify-full"))) {
            throw Fields.invalid("sslrootcert=system needs sslmode=verify-full, and no \"ca\"");
        }
        if (mayBePlain && (given.containsKey("ssl") || "direct".equals(given.get("sslnegotiation")))) {
            throw Fields.invalid("ssl=true and sslnegotiation=direct contradict sslmode=" + mode);
        }
        if (mode.equals("disable") && "require".equals(given.get("channel_binding"))) {
            throw Fields.invalid("channel_binding=require needs TLS, which sslmode=disable forbids");
        }
    }

    private void add(String pair) {
        String[] parts = pair.split("=", 2);
        String name = parts[0];
        if (name.equals("pgbouncer")) {
            throw Fields.invalid("\"postgres\" is the address of a pooler; use the database's direct address");
        }
        Parameter parameter = KNOWN.stream()
                .filter(each -> each.name.equals(name))
                .findAny()
                .orElseThrow(() -> Fields.invalid("the only parameters of \"postgres\" are "
                        + String.join(", ", KNOWN.stream().map(Parameter::name).toList())));
        String value = parts.length == 2 ? Address.decode(parts[1]) : "";
        if (!Pattern.matches(parameter.values, value)) {
            throw Fields.invalid("the parameter " + name + " of \"postgres\" must match " + parameter.values
                    + (name.equals("sslrootcert") ? "; pass a file with --postgres-ca, or its text as \"ca\"" : ""));
        }
        if (given.put(name, value) != null) {
            throw Fields.invalid("\"postgres\" has the parameter " + name + " twice");
        }
    }

    boolean choosesTlsMode() {
        return choosesTlsMode;
    }

    String tlsMode() {
        return given.getOrDefault(TLS_MODE, "");
    }

    void applyTo(Properties properties) {
        for (Parameter parameter : KNOWN) {
            if (parameter.property != null && given.containsKey(parameter.name)) {
                parameter.property.set(properties, given.get(parameter.name));
            }
        }
    }
}
