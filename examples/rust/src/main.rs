//! A to-do list that several terminals share. Each stores the whole list, works offline too, and
//! shows the others' changes as soon as they arrive. A removed task is only marked, so it stays
//! removed if another user ticks it off at the same time.

use std::collections::HashMap;
use std::error::Error;
use std::process::ExitCode;
use std::sync::{Arc, Mutex};
use std::time::{Duration, SystemTime, UNIX_EPOCH};
use std::{env, fs, io};

use ibid::prelude::*;
use serde::Deserialize;
use serde_json::json;

const HELP: &str = "add TEXT · done N · undo N · remove N · list · quit";
const OPTIONS: [&str; 6] = [
    "--data",
    "--shared-key",
    "--listen",
    "--connect",
    "--server",
    "--token",
];

type Result<T> = std::result::Result<T, Box<dyn Error>>;

#[derive(Deserialize)]
struct Task {
    #[serde(rename = "_id")]
    id: String,
    title: String,
    #[serde(default)]
    done: bool,
}

struct Login {
    token: String,
}

impl DittoAuthExpirationHandler for Login {
    async fn on_expiration(&self, ditto: &Ditto, _time_left: Duration) {
        let Some(auth) = ditto.auth() else { return };
        if let Err(error) = auth.login(&self.token, &identity::get_development_provider()) {
            eprintln!("{error}");
        }
    }
}

fn main() -> ExitCode {
    match ibid::block_on(run()) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("{error}");
            ExitCode::FAILURE
        }
    }
}

async fn run() -> Result<()> {
    let ditto = open(&options()?).await?;
    println!("{HELP}");
    ditto.sync().register_subscription("SELECT * FROM tasks")?;
    ditto.sync().start()?;

    // The tasks as they are numbered on the screen.
    let shown = Arc::new(Mutex::new(Vec::new()));
    let updated = shown.clone();
    let query =
        "SELECT * FROM tasks WHERE coalesce(deleted, false) = false ORDER BY createdAt, _id";
    let _observer = ditto.store().register_observer(query, move |result| {
        let mut tasks = updated.lock().unwrap();
        tasks.clear();
        for item in result {
            match item.deserialize_value() {
                Ok(task) => tasks.push(task),
                Err(error) => eprintln!("{error}"),
            }
        }
        list(&tasks);
    })?;

    for line in io::stdin().lines() {
        match line?.trim() {
            "quit" => break,
            "" => {}
            line => {
                if let Err(error) = execute(ditto.store(), &shown, line).await {
                    println!("{error}");
                }
            }
        }
    }
    Ok(())
}

fn options() -> Result<HashMap<String, String>> {
    let mut options = HashMap::from([
        ("--data".to_owned(), "./tasks".to_owned()),
        ("--token".to_owned(), "PASTE_TOKEN".to_owned()),
    ]);
    let mut words = env::args().skip(1);
    while let Some(name) = words.next() {
        match words.next() {
            Some(value) if OPTIONS.contains(&name.as_str()) => options.insert(name, value),
            _ => return Err(format!("Options, each with a value: {}", OPTIONS.join(", ")).into()),
        };
    }
    Ok(options)
}

async fn open(options: &HashMap<String, String>) -> Result<Ditto> {
    let connect = match options.get("--server") {
        Some(url) => DittoConfigConnect::Server { url: url.parse()? },
        // With a shared key, the terminals find each other on the local network.
        None => DittoConfigConnect::SmallPeersOnly {
            private_key: options.get("--shared-key").map(fs::read).transpose()?,
        },
    };
    let config = DittoConfig::new("tasks", connect).with_persistence_directory(&options["--data"]);
    let ditto = Ditto::open(config).await?;
    if let Some(auth) = ditto.auth() {
        let token = options["--token"].clone();
        auth.set_expiration_handler(Login { token });
    }
    let listen = options
        .get("--listen")
        .map(|port| port.parse())
        .transpose()?;
    ditto.try_update_transport_config(|config| {
        if let Some(port) = listen {
            config.listen.tcp.enabled = true;
            config.listen.tcp.interface_ip = "127.0.0.1".to_owned();
            config.listen.tcp.port = port;
        }
        if let Some(port) = options.get("--connect") {
            config
                .connect
                .tcp_servers
                .insert(format!("127.0.0.1:{port}"));
        }
    })?;
    Ok(ditto)
}

fn list(tasks: &[Task]) {
    if tasks.is_empty() {
        println!("(nothing to do)");
    }
    for (number, task) in (1..).zip(tasks) {
        let mark = if task.done { 'x' } else { ' ' };
        println!("{number} [{mark}] {}", task.title);
    }
}

async fn execute(store: &Store, shown: &Mutex<Vec<Task>>, line: &str) -> Result<()> {
    let (command, rest) = line.split_once(' ').unwrap_or((line, ""));
    let (field, value) = match command {
        "add" => return add(store, rest.trim()).await,
        "done" => ("done", true),
        "undo" => ("done", false),
        "remove" => ("deleted", true),
        "list" => {
            list(&shown.lock().unwrap());
            return Ok(());
        }
        _ => return Err(HELP.into()),
    };
    let id =
        id_of(&shown.lock().unwrap(), rest.trim()).ok_or(format!("there is no task {rest}"))?;
    let update = format!("UPDATE tasks SET {field} = :value WHERE _id = :id");
    store
        .execute((update, json!({"value": value, "id": id})))
        .await?;
    Ok(())
}

fn id_of(tasks: &[Task], number: &str) -> Option<String> {
    let index = number.parse::<usize>().ok()?.checked_sub(1)?;
    Some(tasks.get(index)?.id.clone())
}

/// The database chooses the id.
async fn add(store: &Store, title: &str) -> Result<()> {
    if title.is_empty() {
        return Err("add what?".into());
    }
    let now = SystemTime::now().duration_since(UNIX_EPOCH)?.as_millis();
    let task = json!({"title": title, "done": false, "deleted": false, "createdAt": now});
    let insert = "INSERT INTO tasks DOCUMENTS (:task)";
    store.execute((insert, json!({"task": task}))).await?;
    Ok(())
}
