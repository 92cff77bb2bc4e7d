package io.ibid.cli.demo;

import static io.helidon.http.Method.GET;
import static io.helidon.http.Method.POST;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.server.http.Failure;
import io.ibid.server.routing.Exchange;
import io.ibid.server.routing.Route;
import io.ibid.transfer.message.CommandFailure;
import java.util.List;

/**
 * The routes with which a person cuts the demo's links and edits the {@link Note} on its peers. Only the demo's server
 * has them.
 */
final class DemoRoutes {
    private final Network network;

    DemoRoutes(Network network) {
        this.network = network;
    }

    List<Route> all() {
        return List.of(
                Route.server(GET, "/api/v5/demo", this::sendState),
                Route.server(POST, "/api/v5/demo/links/{id}", this::changeLink),
                Route.server(POST, "/api/v5/demo/peers/{name}/note", this::writeNote));
    }

    private void sendState(Exchange exchange) {

        List<Value> peers = network.members().stream().map(DemoRoutes::describe).toList();
        List<Value> links = network.links().stream().map(DemoRoutes::describe).toList();
        exchange.sendJson(
                200,
                Value.Struct.builder()
                        .put("peers", new Value.Array(peers))
                        .put("links", new Value.Array(links))
                        .build());
    }

    private void changeLink(Exchange exchange) throws InterruptedException {
        String id = exchange.parameter("id");
        Network.Link link = network.links().stream()
                .filter(candidate -> candidate.id().equals(id))
                .findFirst()
                .orElseThrow(
                        () -> Failure.notFound("the demo has no link " + id).rejection());
        if (!(exchange.readBody() instanceof Value.Struct body && body.get("cut") instanceof Value.Bool cut)) {
            throw new IbidException(
                    ErrorCode.VALIDATION,
                    "cannot change the link " + id + ": the body must be an object with the boolean \"cut\"");
        }
        if (cut.equals(Value.TRUE)) {
            link.cable().cut();
        } else {
            link.cable().reconnect();
        }
        exchange.sendJson(200, describe(link));
    }

    private void writeNote(Exchange exchange) throws InterruptedException {
        String name = exchange.parameter("name");
        Member member = network.members().stream()
                .filter(candidate -> candidate.name().equals(name))
                .findFirst()
                .orElseThrow(
                        () -> Failure.notFound("the demo has no peer " + name).rejection());
        String problem = "cannot write the note at " + name + ": ";
        if (!(exchange.readBody() instanceof Value.Struct body
                && body.get("text") instanceof Value.Text(String text))) {
            throw new IbidException(
                    ErrorCode.VALIDATION, problem + "the body must be an object with the string \"text\"");
        }
        try {
            Note.write(member, text);
        } catch (CommandFailure failure) {
            throw new Failure(503, "http/unavailable", problem + failure.getMessage()).rejection();
        }
        exchange.sendJson(200, describe(member));
    }

    private static Value describe(Member member) {
        Value.Struct.Builder peer = Value.Struct.builder()
                .put("name", Value.of(member.name()))
                .put("peerKey", member.peerKey())
                .put("url", Value.of(member.url()));
        try {
            peer.put("note", Note.read(member)).put("error", Value.NULL);
        } catch (CommandFailure failure) {
            peer.put("note", Value.NULL).put("error", Value.of(String.valueOf(failure.getMessage())));
        }
        return peer.build();
    }

    private static Value describe(Network.Link link) {
        Cable cable = link.cable();
        return Value.Struct.builder()
                .put("id", Value.of(link.id()))
                .put("from", link.dialer().peerKey())
                .put("to", link.listener().peerKey())
                .put("cut", Value.of(cable.isCut()))
                .put("connected", Value.of(cable.isConnected()))
                .put("sent", Value.of(cable.sentBytes()))
                .put("received", Value.of(cable.receivedBytes()))
                .build();
    }
}
