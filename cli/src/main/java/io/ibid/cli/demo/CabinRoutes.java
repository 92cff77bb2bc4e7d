package io.ibid.cli.demo;

import static io.helidon.http.Method.GET;
import static io.helidon.http.Method.POST;

import io.ibid.cli.demo.Attendant.Position;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.server.http.Failure;
import io.ibid.server.routing.Exchange;
import io.ibid.server.routing.Route;
import java.util.List;

/**
 * The routes with which a person moves the attendants of the {@link Cabin}, and works on their tablets. Each responds
 * with the whole cabin.
 */
final class CabinRoutes {
    private static final String PATH = "/api/v5/demo/cabin";

    private final Cabin cabin;

    CabinRoutes(Cabin cabin) {
        this.cabin = cabin;
    }

    List<Route> all() {
        return List.of(
                Route.server(GET, PATH, this::sendCabin),
                Route.server(POST, PATH + "/{name}/move", this::move),
                Route.server(POST, PATH + "/{name}/order", this::takeOrder),
                Route.server(POST, PATH + "/{name}/serve", this::serve));
    }

    private void move(Exchange exchange) throws InterruptedException {
        Attendant attendant = attendant(exchange);
        Value body = exchange.readBody();
        int side = Cabin.WIDTH_METRES / 2;
        attendant.moveTo(new Position(metres(body, "x", 0, Cabin.LENGTH_METRES), metres(body, "y", -side, side)));
        sendCabin(exchange);
    }

    private static double metres(Value body, String field, int min, int max) {
        double metres = switch (body instanceof Value.Struct fields ? fields.get(field) : Value.MISSING) {
            case Value.Int whole -> (double) whole.value();
            case Value.Float real -> real.value();
            default -> Double.NaN;
        };
        if (metres >= min && metres <= max) {
            return metres;
        }
        throw new IbidException(
                ErrorCode.VALIDATION,
                "cannot move the attendant: \"" + field + "\" must be a number from " + min + " to " + max);
    }

    private void takeOrder(Exchange exchange) throws InterruptedException {
        Attendant attendant = attendant(exchange);
        if (!(exchange.readBody() instanceof Value.Struct body
                && body.get("seat") instanceof Value.Text(String seat)
                && body.get("item") instanceof Value.Text(String item))) {
            throw new IbidException(
                    ErrorCode.VALIDATION,
                    "cannot take the order: the body must be an object with the strings \"seat\" and \"item\"");
        }
        attendant.takeOrder(seat, item);
        sendCabin(exchange);
    }

    private void serve(Exchange exchange) throws InterruptedException {
        Attendant attendant = attendant(exchange);
        if (!(exchange.readBody() instanceof Value.Struct body
                && !body.get("id").equals(Value.MISSING))) {
            throw new IbidException(
                    ErrorCode.VALIDATION, "cannot serve the order: the body must be an object with its \"id\"");
        }
        if (!attendant.tryServe(body.get("id"))) {
            throw Failure.notFound("the tablet of " + attendant.name() + " has no such order")
                    .rejection();
        }
        sendCabin(exchange);
    }

    private Attendant attendant(Exchange exchange) {
        String name = exchange.parameter("name");
        return cabin.attendants().stream()
                .filter(candidate -> candidate.name().equals(name))
                .findFirst()
                .orElseThrow(() ->
                        Failure.notFound("the cabin has no attendant " + name).rejection());
    }

    private void sendCabin(Exchange exchange) {
        List<Value> attendants =
                cabin.attendants().stream().map(CabinRoutes::describe).toList();
        exchange.sendJson(
                200,
                Value.Struct.builder()
                        .put("rangeMetres", Value.of(cabin.physics().rangeMetres()))
                        .put("bytesPerSecond", Value.of(cabin.physics().bytesPerSecond()))
                        .put("rearGalley", describe(Cabin.REAR_GALLEY))
                        .put("attendants", new Value.Array(attendants))
                        .build());
    }

    private static Value describe(Attendant attendant) {
        Value.Struct.Builder hops = Value.Struct.builder();
        attendant.graph().hops().forEach((peer, count) -> hops.put(peer.toString(), Value.of(count.longValue())));
        Value.Struct.Builder sent = Value.Struct.builder();
        for (Value.Struct peer : attendant.database().sync().remotePeers()) {
            if (peer.get("_id") instanceof Value.Text(String key)) {
                sent.put(key, peer.get("sent"));
            }
        }
        return Value.Struct.builder()
                .put("name", Value.of(attendant.name()))
                .put("peerKey", Value.of(attendant.database().peerKey()))
                .put("position", describe(attendant.position()))
                .put("station", describe(attendant.station()))
                .put("hops", hops.build())
                .put("sent", sent.build())
                .put("orders", new Value.Array(List.copyOf(attendant.orders())))
                .build();
    }

    private static Value describe(Position position) {
        return Value.Struct.builder()
                .put("x", Value.of(position.x()))
                .put("y", Value.of(position.y()))
                .build();
    }
}
