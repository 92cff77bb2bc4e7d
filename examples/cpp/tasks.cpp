// A to-do list that several terminals share. Each terminal stores the whole list, works offline too, and shows the
// others' changes as soon as they arrive. A removed task is only marked, so it stays removed if another user ticks it
// off at the same time.

#include "Ibid.h"

#include <chrono>
#include <format>
#include <fstream>
#include <iostream>
#include <mutex>
#include <sstream>
#include <string_view>

namespace {

using Options = std::map<std::string, std::string>;

constexpr std::string_view HELP = "add TEXT · done N · undo N · remove N · list · quit";

Options parse_options(int count, char **words) {
    if (count % 2 == 0) {
        throw std::invalid_argument(
            "Options: --data FOLDER, --shared-key FILE, --listen PORT, --connect PORT, --server URL, --token TOKEN");
    }
    Options options = {{"--data", "./tasks"}, {"--token", "PASTE_TOKEN"}};
    for (int i = 1; i < count; i += 2) {
        options[words[i]] = words[i + 1];
    }
    return options;
}

std::string read_file(const std::string &path) {
    std::ostringstream content;
    if (!(content << std::ifstream(path).rdbuf())) {
        throw std::invalid_argument("cannot read " + path);
    }
    return content.str();
}

std::shared_ptr<ditto::Ditto> open_database(const Options &options) {
    auto config =
        ditto::DittoConfig::default_config().set_database_id("tasks").set_persistence_directory(options.at("--data"));
    if (options.contains("--server")) {
        config.set_server_connect(options.at("--server"));
    } else if (options.contains("--shared-key")) {
        // With a shared key, the terminals find each other on the local network.
        config.set_small_peers_only_connect(read_file(options.at("--shared-key")));
    }
    auto ditto = ditto::Ditto::open(config);
    if (const auto auth = ditto->get_auth()) {
        auth->set_expiration_handler([token = options.at("--token")](const ditto::Ditto &database, std::uint32_t) {
            database.get_auth()->login(token, ditto::Authenticator::get_development_provider());
        });
    }
    ditto->update_transport_config([&](ditto::TransportConfig &transports) {
        if (options.contains("--listen")) {
            transports.listen.tcp.enabled = true;
            transports.listen.tcp.interface_ip = "127.0.0.1";
            transports.listen.tcp.port = static_cast<std::uint16_t>(std::stoi(options.at("--listen")));
        }
        if (options.contains("--connect")) {
            transports.connect.tcp_servers.insert("127.0.0.1:" + options.at("--connect"));
        }
    });
    return ditto;
}

class TaskList {
public:
    explicit TaskList(const ditto::Store &store) : store_(store) {
        observer_ = store_.register_observer(
            "SELECT * FROM tasks WHERE coalesce(deleted, false) = false ORDER BY createdAt, _id",
            [this](const ditto::QueryResult &result) { show(result); });
    }

    void execute(const std::string &line) {
        std::istringstream words(line);
        std::string command;
        std::string rest;
        std::getline(words >> command >> std::ws, rest);
        if (command == "add" && !rest.empty()) {
            add(rest);
        } else if (command == "done" || command == "undo") {
            change(rest, "done", command == "done");
        } else if (command == "remove") {
            change(rest, "deleted", true);
        } else if (command == "list") {
            list();
        } else if (!command.empty()) {
            std::cout << HELP << std::endl;
        }
    }

private:
    /// Shows the list after a local or a remote change, on a thread of the SDK.
    void show(const ditto::QueryResult &result) {
        {
            const std::lock_guard lock(mutex_);
            shown_ = result.items();
        }
        list();
    }

    void list() {
        const std::lock_guard lock(mutex_);
        if (shown_.empty()) {
            std::cout << "(nothing to do)\n";
        }
        for (std::size_t i = 0; i < shown_.size(); i++) {
            const nlohmann::json task = shown_[i].value();
            std::cout << std::format("{} [{}] {}\n", i + 1, task.value("done", false) ? 'x' : ' ',
                                     task.value("title", ""));
        }
        std::cout.flush();
    }

    void add(const std::string &title) const {
        const auto now = std::chrono::system_clock::now().time_since_epoch();
        const nlohmann::json task = {{"title", title},
                                     {"done", false},
                                     {"deleted", false},
                                     {"createdAt", std::chrono::duration_cast<std::chrono::milliseconds>(now).count()}};
        store_.execute("INSERT INTO tasks DOCUMENTS (:task)", {{"task", task}});
    }

    void change(const std::string &number, const std::string &field, bool value) {
        store_.execute(std::format("UPDATE tasks SET {} = :value WHERE _id = :id", field),
                       {{"value", value}, {"id", id_of(number)}});
    }

    nlohmann::json id_of(const std::string &number) {
        const std::lock_guard lock(mutex_);
        for (std::size_t i = 0; i < shown_.size(); i++) {
            if (std::to_string(i + 1) == number) {
                return shown_[i].value().at("_id");
            }
        }
        throw std::invalid_argument("there is no task " + number);
    }

    const ditto::Store store_;
    std::mutex mutex_;

    /// The tasks as they are numbered on the screen.
    std::vector<ditto::QueryResultItem> shown_;

    /// The last member is destroyed first, so the callback has ended before the others go.
    std::shared_ptr<ditto::StoreObserver> observer_;
};

void run(const Options &options) {
    const auto ditto = open_database(options);
    ditto->get_sync().register_subscription("SELECT * FROM tasks");
    ditto->get_sync().start();
    std::cout << HELP << std::endl;
    TaskList tasks(ditto->get_store());
    for (std::string line; std::getline(std::cin, line) && line != "quit";) {
        try {
            tasks.execute(line);
        } catch (const std::exception &failure) {
            std::cout << failure.what() << std::endl;
        }
    }
}

} // namespace

int main(int count, char **words) {
    try {
        run(parse_options(count, words));
    } catch (const std::exception &failure) {
        std::cerr << failure.what() << '\n';
        return 1;
    }
}
