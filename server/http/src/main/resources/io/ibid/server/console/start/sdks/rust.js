import { rustString as literal } from '../literals.js';

/** @type {import('../snippets.js').Sdk} */
export const rust = {
  id: 'rust',
  label: 'Rust',
  needs: 'Rust 1.100 or newer on Linux x64',
  install: (version) => `cargo init --name hello
tar -xzf ~/ibid-release/ibid-${version}.crate
cargo add ibid --path ibid-${version}
cargo add serde_json`,
  file: 'src/main.rs',
  literal,
  program: ({ url, database, provider, needsToken }) => `use ibid::prelude::*;
use serde_json::json;
use std::{error::Error, time::Duration};

struct Login(String);

impl DittoAuthExpirationHandler for Login {
    // Called whenever the app needs a login.
    async fn on_expiration(&self, ditto: &Ditto, _time_left: Duration) {
        let Some(auth) = ditto.auth() else { return };
        if let Err(error) = auth.login(&self.0, ${provider === null ? '&identity::get_development_provider()' : literal(provider)}) {
            eprintln!("{error}");
        }
    }
}

async fn run() -> Result<(), Box<dyn Error>> {
    let token = ${needsToken ? 'std::env::var("TOKEN")?' : 'String::from("any token")'};
    let url = ${literal(url)}.parse()?;
    let ditto = Ditto::open(DittoConfig::new(${literal(database)}, DittoConfigConnect::Server { url })).await?;
    ditto.auth().expect("the database has a server").set_expiration_handler(Login(token));
    let _subscription = ditto.sync().register_subscription("SELECT * FROM notes")?;
    ditto.sync().start()?;

    // Called whenever the notes change, here or on another peer.
    let _observer = ditto.store().register_observer("SELECT * FROM notes", |result| {
        for item in result {
            println!("{}", item.json_string());
        }
    })?;
    let args = json!({"note": {"text": "Hello from Rust"}});
    ditto.store().execute(("INSERT INTO notes DOCUMENTS (:note)", args)).await?;
    std::io::stdin().read_line(&mut String::new())?; // Enter ends the program.
    Ok(())
}

fn main() -> Result<(), Box<dyn Error>> {
    ibid::block_on(run()) // or any executor, such as that of Tokio
}`,
  run: 'cargo run',
  caOption: 'with_server_ca_file',
};
