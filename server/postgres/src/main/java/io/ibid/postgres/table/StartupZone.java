package io.ibid.postgres.table;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.ZoneId;
import java.util.List;
import java.util.TimeZone;

/**
 * The driver sends the name of the JVM's time zone as it logs in, and has no option for another. PostgreSQL rejects the
 * login if it lacks that name, such as the old Asia/Calcutta. The JVM then adopts another name of the same zone, which
 * changes no local time. Stateless.
 */
final class StartupZone {
    private static final String INVALID_PARAMETER = "22023";

    interface Login {
        Connection attempt() throws SQLException;
    }

    private StartupZone() {}

    static Connection connect(Login login) throws SQLException {
        try {
            return login.attempt();
        } catch (SQLException e) {
            requireUnknownZone(e);
            return connectUnderAlias(login, e);
        }
    }

    private static Connection connectUnderAlias(Login login, SQLException first) throws SQLException {
        ZoneId zone = ZoneId.systemDefault();
        List<String> aliases = ZoneId.getAvailableZoneIds().stream()
                .filter(name -> ZoneId.of(name).getRules().equals(zone.getRules()))
                .sorted()
                .toList();
        for (String alias : aliases) {
            TimeZone.setDefault(TimeZone.getTimeZone(alias));
            try {
                return login.attempt();
            } catch (SQLException e) {
                requireUnknownZone(e);
            }
        }
        throw new SQLException(
                "PostgreSQL does not know this server's time zone " + zone + "; start the server with TZ=UTC",
                INVALID_PARAMETER,
                first);
    }

    private static void requireUnknownZone(SQLException failure) throws SQLException {
        if (!INVALID_PARAMETER.equals(failure.getSQLState())
                || !String.valueOf(failure.getMessage()).contains("TimeZone")) {
            throw failure;
        }
    }
}
