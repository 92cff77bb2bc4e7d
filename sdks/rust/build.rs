//! Copies the native library into the folder of the programs that Cargo builds, where the crate loads it at run time.
//! So that folder can be moved or shipped. In a clone, such as that of a git dependency, the library is built first.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs, io};

/// The folder beside a library that runs on a linked runtime.
const RUNTIME: &str = "ibid-runtime";

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    println!("cargo::rerun-if-env-changed=IBID_NATIVE");
    println!("cargo::rerun-if-env-changed=PKG_CONFIG_PATH");
    let source = chosen().or_else(packaged).or_else(installed).or_else(built_in_clone);
    println!("cargo::rustc-env=IBID_PLATFORM={}", platform());
    let folder = source.as_ref().and_then(|source| source.library.parent()).unwrap_or(Path::new(""));
    println!("cargo::rustc-env=IBID_LIBRARY_FOLDER={}", folder.display());
    if let Some(Err(cause)) = source.as_ref().map(Source::copy_to_programs) {
        println!("cargo::warning=Copying Ibid's native library from {} failed: {cause}", folder.display());
    }
}

struct Source {
    library: PathBuf,
    licences: PathBuf,
}

impl Source {
    fn new(library_folder: &Path, licences: PathBuf) -> Option<Self> {
        let library = library_folder.join(match variable("CARGO_CFG_TARGET_OS").as_str() {
            "windows" => "ibid.dll",
            "macos" => "libibid.dylib",
            _ => "libibid.so",
        });
        (library.is_absolute() && library.is_file()).then_some(Self { library, licences })
    }

    fn copy_to_programs(&self) -> io::Result<()> {
        // Cargo names no variable for that folder. It is the parent of the folder `build`, in which this script works.
        let out = PathBuf::from(variable("OUT_DIR"));
        let programs = out.ancestors().find(|folder| folder.ends_with("build")).and_then(Path::parent);
        let programs = programs.ok_or_else(|| io::Error::other("the folder of the programs is unknown"))?;
        let (scratch, copy) = (out.join("copy"), programs.join(self.library.file_name().unwrap_or_default()));
        let (runtime, runtime_copy) = (self.library.with_file_name(RUNTIME), programs.join(RUNTIME));
        if runtime.is_dir() {
            // The files of an earlier release must not remain among the new ones.
            if runtime_copy.exists() {
                fs::remove_dir_all(&runtime_copy)?;
            }
            copy_tree(&runtime, &runtime_copy, &scratch)?;
            println!("cargo::rerun-if-changed={}", runtime.display());
        }
        copy_tree(&self.library, &copy, &scratch)?;
        println!("cargo::rerun-if-changed={}", self.library.display());
        println!("cargo::rerun-if-changed={}", copy.display());
        if self.licences.is_dir() {
            copy_tree(&self.licences, &programs.join("ibid-licenses"), &scratch)?;
        }
        Ok(())
    }
}

/// The unpacked archive of the library that the app has named.
fn chosen() -> Option<Source> {
    let root = PathBuf::from(env::var_os("IBID_NATIVE").filter(|root| !root.is_empty())?);
    let source = Source::new(&root.join("lib"), root.join("licenses"));
    if source.is_none() {
        println!(
            "cargo::error=IBID_NATIVE is {}, which is not the absolute path of an unpacked ibid-native-{}-{}",
            root.display(),
            variable("CARGO_PKG_VERSION"),
            platform()
        );
    }
    source
}

/// The crate among the files of a release has the library for each of its platforms. That of a registry has none.
fn packaged() -> Option<Source> {
    let native = Path::new(&variable("CARGO_MANIFEST_DIR")).join("native");
    let fits = |folder: &PathBuf| fs::read_to_string(folder.join("platform")).is_ok_and(|it| it.trim() == platform());
    let folder = [native.join(platform()), native].into_iter().find(fits)?;
    Source::new(&folder, folder.join("licenses"))
}

fn installed() -> Option<Source> {
    if variable("TARGET") != variable("HOST") {
        return None;
    }
    let output = Command::new("pkg-config").args(["--variable=libdir", "ibid"]).output().ok()?;
    let folder = PathBuf::from(String::from_utf8(output.stdout).ok()?.trim().replace("\\ ", " "));
    Source::new(&folder, folder.join("../licenses"))
}

/// Builds the library if an app depends on the crate in a clone. Work on the crate itself, such as its documentation, needs none.
fn built_in_clone() -> Option<Source> {
    let launcher = Path::new(&variable("CARGO_MANIFEST_DIR")).join("../../ibid");
    if !launcher.is_file()
        || !launcher.with_file_name("pom.xml").is_file()
        || option_env!("CARGO_PRIMARY_PACKAGE").is_some()
    {
        return None;
    }
    let out = PathBuf::from(variable("OUT_DIR"));
    let name = format!("ibid-native-{}-{}", variable("CARGO_PKG_VERSION"), platform());
    let built = run(Command::new(launcher)
        .args(["package", "--native", "--linked", "--target", &platform(), "--out"])
        .arg(&out))
    .and_then(|()| run(Command::new("tar").args(["-xzf", &format!("{name}.tar.gz")]).current_dir(&out)));
    if let Err(cause) = built {
        for line in cause.to_string().lines() {
            println!("cargo::warning={line}");
        }
        println!(
            "cargo::error=Ibid's native library was not built. Fix the error above, or set IBID_NATIVE to an unpacked {name}"
        );
        return None;
    }
    Source::new(&out.join(&name).join("lib"), out.join(&name).join("licenses"))
}

fn run(command: &mut Command) -> io::Result<()> {
    let output = command.output()?;
    if output.status.success() { Ok(()) } else { Err(io::Error::other(String::from_utf8_lossy(&output.stderr))) }
}

/// The target, as the files of a release name it.
fn platform() -> String {
    let libc = if variable("CARGO_CFG_TARGET_ENV") == "musl" { "-musl" } else { "" };
    let processor = variable("CARGO_CFG_TARGET_ARCH").replace("x86_64", "x64").replace("aarch64", "arm64");
    format!("{}-{processor}{libc}", variable("CARGO_CFG_TARGET_OS"))
}

fn variable(name: &str) -> String {
    env::var(name).unwrap_or_default()
}

/// Copies a file or a folder. The copies are writable, so that a later build can replace them.
fn copy_tree(from: &Path, to: &Path, scratch: &Path) -> io::Result<()> {
    if from.is_dir() {
        fs::create_dir_all(to)?;
        return fs::read_dir(from)?.try_for_each(|entry| {
            let name = entry?.file_name();
            copy_tree(&from.join(&name), &to.join(&name), scratch)
        });
    }
    // The rename spares a running program. The old time keeps Cargo from taking the copy for a change.
    let mut file = fs::File::create(scratch)?;
    io::copy(&mut fs::File::open(from)?, &mut file)?;
    file.set_modified(from.metadata()?.modified()?)?;
    #[cfg(unix)]
    {
        use std::os::unix::fs::PermissionsExt;
        file.set_permissions(fs::Permissions::from_mode(from.metadata()?.permissions().mode() | 0o200))?;
    }
    drop(file);
    fs::rename(scratch, to)
}
