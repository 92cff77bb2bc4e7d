#include "support.h"

#include <csignal>
#include <sys/wait.h>
#include <thread>

namespace {

/// Fails the process if it is destroyed while a callback uses it.
struct ExitWitness {
    ~ExitWitness() {
        if (is_child) {
            std::_Exit(0); // The runtime of the tests and the leak check need the parent's threads.
        }
        if (is_in_use) {
            std::fputs("The exit has not waited for a callback\n", stderr);
            std::_Exit(1);
        }
    }

    bool is_child = false;
    std::atomic<bool> is_in_use{false};
    std::promise<void> exit_has_begun;
} exit_witness;

/// Collects the log while it exists.
struct CapturedLog {
    CapturedLog() {
        Logger::set_custom_log_cb([lines = lines](LogLevel, const std::string &line) { lines.put(line); });
    }
    ~CapturedLog() { Logger::set_custom_log_cb(nullptr); }

    void await(const std::string &part) const {
        while (!lines.take().contains(part)) {
        }
    }

    Texts lines;
};

bool is_blocked(int signal) {
    sigset_t mask;
    pthread_sigmask(SIG_BLOCK, nullptr, &mask);
    return sigismember(&mask, signal) == 1;
}

} // namespace

TEST_CASE("blocked callbacks delay no other callback") {
    const auto ditto = open_database();
    const Numbers started, release, counts;
    std::vector<std::shared_ptr<StoreObserver>> blocked;
    for (int i = 0; i < 20; i++) {
        blocked.push_back(ditto->get_store().register_observer("SELECT * FROM boats", [=](const QueryResult &) {
            started.put(0);
            release.take();
        }));
    }
    for (std::size_t i = 0; i < blocked.size(); i++) {
        started.take();
    }

    const auto observer = count_cars(ditto->get_store(), counts);
    CHECK(counts.take() == 0);
    insert_car(ditto->get_store(), {{"_id", "a"}});
    CHECK(counts.take() == 1);

    for (std::size_t i = 0; i < blocked.size(); i++) {
        release.put(0);
    }
}

TEST_CASE("a callback that throws is logged, and gets the next result") {
    const auto ditto = open_database();
    const CapturedLog log;
    const Numbers counts;
    const auto observer =
        ditto->get_store().register_observer("SELECT * FROM cars", [=](const QueryResult &result, const SignalNext &) {
            counts.put(result.item_count());
            if (result.item_count() == 0) {
                throw std::runtime_error("no caf\xe9");
            }
            throw 7;
        });
    CHECK(counts.take() == 0);
    log.await("has thrown: no caf?");

    insert_car(ditto->get_store(), {{"_id", "a"}});

    CHECK(counts.take() == 1);
    log.await("no std::exception");
}

TEST_CASE("dropping an observer waits for its callback, and frees its captures") {
    const auto ditto = open_database();
    const Numbers started, dropping;
    auto capture = std::make_shared<int>(0);
    const std::weak_ptr<int> weak_capture = capture;
    auto observer =
        ditto->get_store().register_observer("SELECT * FROM cars", [=, kept = std::move(capture)](const QueryResult &) {
            started.put(0);
            dropping.take();
            std::this_thread::sleep_for(std::chrono::milliseconds(50));
        });
    started.take();
    CHECK(ditto->get_store().get_observers().contains(observer));

    dropping.put(0);
    observer.reset();

    CHECK(weak_capture.expired());
    CHECK(ditto->get_store().get_observers().empty());
}

TEST_CASE("cancelling gives up on a callback that waits for the caller") {
    const auto ditto = open_database();
    const CapturedLog log;
    const Numbers started, release;
    const auto observer = ditto->get_store().register_observer("SELECT * FROM cars", [=](const QueryResult &) {
        started.put(0);
        release.take();
    });
    started.take();

    observer->cancel();
    release.put(0);

    CHECK(observer->is_cancelled());
    log.await("no longer waits for a callback");
}

TEST_CASE("a callback may write, and drop its own observer") {
    const auto ditto = open_database();
    const Store store = ditto->get_store();
    const Channel<std::shared_ptr<StoreObserver>> self;
    const Numbers calls, counts;
    self.put(store.register_observer("SELECT * FROM cars", [=](const QueryResult &result) {
        insert_car(store, {{"_id", "a"}});
        self.take();
        calls.put(result.item_count());
    }));
    CHECK(calls.take() == 0);

    const auto witness = count_cars(store, counts);
    insert_car(store, {{"_id", "b"}});
    counts.await(2);
    CHECK(calls.is_empty());
    CHECK(store.get_observers().size() == 1);
}

TEST_CASE("two callbacks may cancel each other") {
    const auto ditto = open_database();
    const Channel<std::shared_ptr<StoreObserver>> other_of[2];
    const Numbers started, cancelled;
    std::vector<std::shared_ptr<StoreObserver>> observers;
    for (const auto &other : other_of) {
        observers.push_back(ditto->get_store().register_observer("SELECT * FROM cars", [=](const QueryResult &) {
            started.put(0);
            other.take()->cancel();
            cancelled.put(0);
        }));
        started.take();
    }

    other_of[0].put(observers[1]);
    other_of[1].put(observers[0]);
    cancelled.take();
    cancelled.take();

    CHECK((observers[0]->is_cancelled() && observers[1]->is_cancelled()));
}

TEST_CASE("a callback may drop the last reference to its database") {
    const DittoConfig config = new_config();
    auto ditto = open_database(config);
    const Store store = ditto->get_store();
    const Channel<std::shared_ptr<Ditto>> last_reference;
    const Texts codes;
    last_reference.put(std::move(ditto));

    const auto observer = store.register_observer("SELECT * FROM cars", [=](const QueryResult &) {
        last_reference.take();
        codes.put(code_of([&] { store.execute("SELECT * FROM cars"); }));
    });

    CHECK(codes.take() == "store/closed");
    CHECK(observer->is_cancelled());
    CHECK_NOTHROW(open_database(config));
}

TEST_CASE("cancelling closes a database that only the callback has captured") {
    const DittoConfig config = new_config();
    auto ditto = open_database(config);
    const auto observer = ditto->get_store().register_observer("SELECT * FROM cars", [ditto](const QueryResult &) {});
    ditto.reset();
    CHECK_FAILS("store/persistence-directory-locked", open_database(config));

    observer->cancel();

    CHECK_NOTHROW(open_database(config));
}

TEST_CASE("a subscription lasts until it is cancelled, or its database closed") {
    auto ditto = open_database();
    const Sync sync = ditto->get_sync();
    const std::weak_ptr<SyncSubscription> dropped = sync.register_subscription("SELECT * FROM cars");
    sync.register_subscription("SELECT * FROM boats")->cancel();
    CHECK(sync.get_subscriptions() == SyncSubscriptionSet{dropped.lock()});

    ditto.reset();

    CHECK(dropped.expired());
    CHECK_FAILS("store/closed", sync.register_subscription("SELECT * FROM cars"));
}

TEST_CASE("a login and a fetch in flight have failed by the time that the close returns") {
    const SilentPort server;
    const auto ditto =
        open_database(new_config().set_server_connect("http://127.0.0.1:" + std::to_string(server.number)));
    const auto other = open_database();
    const Texts codes;
    ditto->get_auth()->login("token", "provider",
                             [codes](auto, auto error) { codes.put(error ? error->code() : "no error"); });
    ditto->get_store().fetch_attachment(other->get_store().new_attachment_from_bytes({1}), [codes](auto event) {
        if (event->type == AttachmentFetchEventType::Failed) {
            codes.put(static_cast<AttachmentFetchEventFailed &>(*event).error.code());
        }
    });

    ditto->close();

    for (int i = 0; i < 2; i++) {
        REQUIRE_FALSE(codes.is_empty());
        const std::string code = codes.take();
        // After a long pause the login may have timed out.
        CHECK((code == "store/closed" || code == "authentication/failed-to-authenticate"));
    }
}

TEST_CASE("an expiration handler that is running does not keep the database open") {
    const SilentPort server;
    const DittoConfig config = new_config().set_server_connect("http://127.0.0.1:" + std::to_string(server.number));
    auto ditto = open_database(config);
    const Channel<std::shared_ptr<Ditto>> last_reference;
    const Texts users, codes;
    const auto observer =
        ditto->get_auth()->observe_status([users](const auto &status) { users.put(status.get_user_id()); });
    CHECK(users.take().empty());
    ditto->get_auth()->set_expiration_handler([=](const Ditto &borrowed, std::uint32_t) {
        last_reference.take();
        codes.put(code_of([&] { borrowed.get_auth()->login("token", "provider"); }));
    });
    ditto->get_sync().start();

    last_reference.put(std::move(ditto));

    CHECK(codes.take() == "store/closed");
    CHECK_NOTHROW(open_database(config));
}

TEST_CASE("an observer that is dropped before its first result is logged, unless it was cancelled") {
    const auto ditto = open_database();
    const CapturedLog log;
    const auto observe = [&](const char *query) {
        return ditto->get_store().register_observer(query, [](const QueryResult &) {});
    };
    const auto deadline = std::chrono::steady_clock::now() + LIMIT;
    // The first result may overtake the drop.
    for (bool is_logged = false; !is_logged;) {
        REQUIRE(std::chrono::steady_clock::now() < deadline);
        observe("SELECT * FROM cancelled")->cancel();
        observe("SELECT * FROM forgotten");
        Logger::w("the last line");
        for (std::string line; !line.contains("the last line"); line = log.lines.take()) {
            CHECK(!line.contains("FROM cancelled` was dropped"));
            is_logged |= line.contains("FROM forgotten` was dropped before its first result");
        }
    }
}

TEST_CASE("callbacks run on threads that block the signals of the process, but not its faults") {
    const bool was_blocked = is_blocked(SIGTERM);
    const auto ditto = Ditto::open_async(new_config()).get();
    const Numbers answers;
    const auto observer = ditto->get_store().register_observer("SELECT * FROM cars", [=](const QueryResult &) {
        answers.put(is_blocked(SIGTERM) && is_blocked(SIGINT) && !is_blocked(SIGSEGV));
    });

    CHECK(answers.take() == 1);
    CHECK(is_blocked(SIGTERM) == was_blocked);
}

TEST_CASE("a child that is forked during a callback does not wait for it") {
    auto ditto = open_database();
    const Numbers started, release;
    auto observer = ditto->get_store().register_observer("SELECT * FROM cars", [=](const QueryResult &) {
        started.put(0);
        release.take();
    });
    started.take();
    int errors[2];
    REQUIRE(pipe(errors) == 0);

    const pid_t child = fork();
    if (child == 0) {
        dup2(errors[1], STDERR_FILENO);
        observer.reset();
        ditto.reset();
        exit_witness.is_child = true;
        std::exit(1);
    }
    close(errors[1]);
    int status = -1;
    waitpid(child, &status, 0);
    release.put(0);

    // Each wait that runs out is logged.
    char output[256] = {};
    CHECK_MESSAGE(read(errors[0], output, sizeof output - 1) == 0, std::string(output));
    CHECK(status == 0);
    CHECK(ditto->get_store().execute("SELECT * FROM cars").item_count() == 0);
    close(errors[0]);
}

TEST_CASE("a null callback is rejected") {
    const auto ditto = open_database();
    CHECK_FAILS("validation/invalid",
                ditto->get_store().register_observer("SELECT * FROM cars", StoreObservationHandler()));
    CHECK_FAILS("validation/invalid", ditto->get_store().execute_transaction(nullptr));
    CHECK_FAILS("validation/invalid", ditto->get_presence().observe(nullptr));
}

TEST_CASE("the log has levels, and can be exported") {
    const auto ditto = open_database();
    const CapturedLog log;
    Logger::set_minimum_log_level(LogLevel::warning);
    CHECK(Logger::get_minimum_log_level() == LogLevel::warning);
    Logger::set_logging_enabled(false);
    CHECK_FALSE(Logger::get_logging_enabled());
    Logger::e("hidden");
    Logger::set_logging_enabled(true);
    Logger::i("hidden");
    Logger::w("shown");

    for (std::string line; !line.contains("shown"); line = log.lines.take()) {
        CHECK(!line.contains("hidden"));
    }
    const std::string path = std::filesystem::absolute("log.gz");
    const std::uint64_t size = Logger::export_to_file(path).get();
    CHECK(size == std::filesystem::file_size(path));
    CHECK_FAILS("io/already-exists", Logger::export_to_file(path).get());
}

TEST_CASE("the exit of the process waits for a callback before it destroys static objects") {
    static const auto *const never_closed = new std::shared_ptr<Ditto>(open_database());
    const Numbers started;
    static const auto *const never_cancelled = new std::shared_ptr<StoreObserver>(
        (*never_closed)->get_store().register_observer("SELECT * FROM cars", [started](const QueryResult &) {
            exit_witness.is_in_use = true;
            started.put(0);
            exit_witness.exit_has_begun.get_future().wait();
            std::this_thread::sleep_for(std::chrono::milliseconds(50));
            exit_witness.is_in_use = false;
        }));
    started.take();
    CHECK_FALSE((*never_cancelled)->is_cancelled());
    std::atexit([] { exit_witness.exit_has_begun.set_value(); });
}
