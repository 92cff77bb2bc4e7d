//! Folders for a database.

use std::hash::{BuildHasher, RandomState};
use std::path::{Path, PathBuf};
use std::{env, fs, io, process};

use crate::error::Result;
use crate::logger;

/// A folder for a database.
pub trait DittoRoot: Send + Sync {
    /// The folder's path.
    fn root_path(&self) -> &Path;
}

/// A folder that stays.
#[derive(Clone, Debug)]
pub struct PersistentRoot(PathBuf);

impl PersistentRoot {
    /// Creates the folder, unless it exists.
    pub fn new(folder: impl Into<PathBuf>) -> Result<Self> {
        let folder = folder.into();
        fs::create_dir_all(&folder)?;
        Ok(Self(folder))
    }

    /// The folder `ditto` beside the program.
    pub fn from_current_exe() -> Result<Self> {
        Self::new(env::current_exe()?.with_file_name("ditto"))
    }
}

impl DittoRoot for PersistentRoot {
    fn root_path(&self) -> &Path {
        &self.0
    }
}

/// A new temporary folder, which is deleted when this value is dropped. Drop the database first.
#[derive(Debug)]
pub struct TempRoot(PathBuf);

impl TempRoot {
    /// Creates a folder that only this user can enter.
    ///
    /// # Panics
    ///
    /// If the system's temporary folder is not writable.
    pub fn new() -> Self {
        Self::create().unwrap_or_else(|cause| panic!("Creating a folder in {:?} failed: {cause}", env::temp_dir()))
    }

    fn create() -> io::Result<Self> {
        let name = format!("ibid-{:016x}", RandomState::new().hash_one(process::id()));
        let folder = std::path::absolute(env::temp_dir().join(name))?;
        let builder = &mut fs::DirBuilder::new();
        #[cfg(unix)]
        std::os::unix::fs::DirBuilderExt::mode(builder, 0o700);
        builder.create(&folder)?;
        Ok(Self(folder))
    }
}

impl Default for TempRoot {
    fn default() -> Self {
        Self::new()
    }
}

impl DittoRoot for TempRoot {
    fn root_path(&self) -> &Path {
        &self.0
    }
}

impl Drop for TempRoot {
    fn drop(&mut self) {
        match fs::remove_dir_all(&self.0) {
            Err(cause) if cause.kind() != io::ErrorKind::NotFound => {
                logger::error(format_args!("Deleting the temporary folder {} failed: {cause}", self.0.display()));
            }
            _ => {}
        }
    }
}

/// A temporary file that has no name on the disk, so the system deletes it with the process. Its path is a link to its
/// descriptor. The link ends with this value, and so never leads to a later file with the same descriptor.
#[cfg(target_os = "linux")]
pub(crate) struct TempFile {
    folder: TempRoot,
    pub file: fs::File,
}

/// A temporary file. Windows deletes it with the process, and other systems only with this value.
#[cfg(not(target_os = "linux"))]
pub(crate) struct TempFile {
    // The file is dropped first, because Windows deletes no folder with an open file.
    pub file: fs::File,
    folder: TempRoot,
}

impl TempFile {
    const NAME: &str = "attachment";

    #[cfg(target_os = "linux")]
    pub fn create() -> io::Result<Self> {
        let folder = TempRoot::create()?;
        let path = folder.root_path().join(Self::NAME);
        let file = fs::File::create_new(&path)?;
        fs::remove_file(&path)?;
        let descriptor = std::os::fd::AsRawFd::as_raw_fd(&file);
        let process = fs::canonicalize("/proc/self")?;
        let limits = fs::read_to_string(process.join("limits"))?;
        let limit = limits.lines().find_map(|line| line.strip_prefix("Max open files")?.split_whitespace().next());
        // The database must still be able to open its own files.
        if limit.and_then(|limit| limit.parse::<i32>().ok()).is_some_and(|limit| descriptor > limit / 4 * 3) {
            return Err(io::Error::other("the process is near its limit of open files; use copy_to_path"));
        }
        std::os::unix::fs::symlink(process.join(format!("fd/{descriptor}")), path)?;
        Ok(Self { folder, file })
    }

    #[cfg(not(target_os = "linux"))]
    pub fn create() -> io::Result<Self> {
        let folder = TempRoot::create()?;
        let mut options = fs::File::options();
        #[cfg(windows)]
        {
            const FILE_FLAG_DELETE_ON_CLOSE: u32 = 0x0400_0000;
            std::os::windows::fs::OpenOptionsExt::custom_flags(&mut options, FILE_FLAG_DELETE_ON_CLOSE);
        }
        let file = options.write(true).create_new(true).open(folder.root_path().join(Self::NAME))?;
        Ok(Self { file, folder })
    }

    pub fn path(&self) -> PathBuf {
        self.folder.root_path().join(Self::NAME)
    }
}
