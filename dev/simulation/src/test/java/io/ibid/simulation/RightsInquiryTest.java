package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Grant;
import io.ibid.core.sync.SyncEngine;
import io.ibid.core.sync.context.SessionContext;
import io.ibid.core.sync.session.Interceptor;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Dan's tablet reaches the server only through Bob's and Ann's. */
class RightsInquiryTest {
    private final Lab lab = new Lab();
    private SimulatedPeer server;
    private SimulatedPeer bob;
    private SimulatedPeer dan;

    @BeforeEach
    void board() {
        SessionFixture.silenceLogs();
        server = lab.peer(true);
        server.logIn(Grant.SERVER);
        lab.start(server, List.of());
        SimulatedPeer ann = logIn(lab, server, "ann");
        bob = logIn(lab, server, "bob");
        dan = logIn(lab, server, "dan");
        moveBehind(bob, ann, server);
        moveBehind(dan, bob, server);
    }

    static SimulatedPeer logIn(Lab lab, SimulatedPeer server, String user) {
        SimulatedPeer tablet = lab.peer(false);
        tablet.install(new FollowingApp(lab, server, tablet, user, FollowedSetsTest.membershipAt(server)));
        lab.start(tablet, List.of(server), AttachmentLab.ALL_PHOTOS);
        lab.run(3_000);
        return tablet;
    }

    static void moveBehind(SimulatedPeer tablet, SimulatedPeer neighbour, SimulatedPeer server) {
        sync(tablet).disconnect(server.address());
        sync(tablet).connect(neighbour.address());
    }

    private static SyncEngine sync(SimulatedPeer peer) {
        return Lab.process(peer).database().sync();
    }

    private boolean isDanOutdated() {
        lab.run(120_000);
        return sync(dan).facts().areRightsOutdated();
    }

    private void changeMemberships() {
        lab.write(server, t -> FollowedSetsTest.share(t, "flight"));
    }

    @Test
    void a_tablet_says_that_its_rights_have_changed_until_it_has_the_new_ones() {
        assertThat(isDanOutdated()).isFalse();

        changeMemberships();
        assertThat(isDanOutdated()).isTrue();

        sync(dan).connect(server.address());
        assertThat(isDanOutdated()).isFalse();
    }

    @Test
    void a_question_and_its_answer_wait_for_no_keepalive() {
        List<Message> questions = new ArrayList<>();
        sync(dan).intercept(new Interceptor() {
            @Override
            public Message outbound(SessionContext session, Message message) {
                if (message instanceof Message.RightsQuestion) {
                    questions.add(message);
                }
                return message;
            }
        });
        changeMemberships();
        for (int step = 0; step < 1_200 && questions.isEmpty(); step++) {
            lab.run(100);
        }

        lab.run(500);

        assertThat(sync(dan).facts().areRightsOutdated()).isTrue();
    }

    /** Lets Bob's tablet answer each question itself, in place of passing it on. */
    private void bobAnswers(Function<Message.RightsQuestion, Message> answer) {
        sync(bob).intercept(new Interceptor() {
            @Override
            public Message inbound(SessionContext session, Message message) {
                if (message instanceof Message.RightsQuestion question) {
                    session.send(answer.apply(question));
                    return new Message.RightsQuestion(question.held(), question.signature(), 0);
                }
                return message;
            }
        });
    }

    @Test
    void a_neighbour_cannot_forge_an_answer() {
        bobAnswers(question -> new Message.RightsChanged(question.held(), question.signature()));
        assertThat(isDanOutdated()).isFalse();
    }

    @Test
    void an_answer_lasts_while_the_server_repeats_it() {
        changeMemberships();
        lab.run(20 * 60_000);
        assertThat(isDanOutdated()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void an_answer_lapses_although_a_neighbour_replays_it(boolean namesNewQuestion) {
        List<Message.RightsChanged> answers = new ArrayList<>();
        sync(dan).intercept(new Interceptor() {
            @Override
            public Message inbound(SessionContext session, Message message) {
                if (message instanceof Message.RightsChanged answer) {
                    answers.add(answer);
                }
                return message;
            }
        });
        changeMemberships();
        assertThat(isDanOutdated()).isTrue();
        Message.RightsChanged last = answers.getLast();

        bobAnswers(question -> namesNewQuestion ? new Message.RightsChanged(question.held(), last.signature()) : last);
        lab.run(15 * 60_000);

        assertThat(isDanOutdated()).isFalse();
    }

    @Test
    void the_server_ignores_a_question_that_the_device_has_not_signed() {
        sync(dan).intercept(new Interceptor() {
            @Override
            public Message outbound(SessionContext session, Message message) {
                return message instanceof Message.RightsQuestion question
                        ? new Message.RightsQuestion(question.held(), new Value.Binary(new byte[64]), 5)
                        : message;
            }
        });
        changeMemberships();
        assertThat(isDanOutdated()).isFalse();
    }
}
