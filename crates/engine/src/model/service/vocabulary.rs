//! The wording of remedies, which follows each lock service's own documentation.

/// The names, phrases and settings that remedies and figures use for one lock service.
#[derive(Clone, Copy, Debug)]
pub struct Vocabulary {
    /// The name of the TTL, or `None` if locks cannot be made to expire.
    pub ttl: Option<&'static str>,
    /// The word for the client that has the lock.
    pub holder: &'static str,
    /// The word for a client that waits for the lock.
    pub successor: &'static str,
    /// The name of the process that clients talk to, if the system's name is too vague.
    pub endpoint: Option<&'static str>,
    /// The advice to renew, which is followed by the interval.
    pub renew: &'static str,
    /// Whether the real system has a request that tells a client if it still holds the lock.
    pub can_check: bool,
    /// The best fencing token, or `None` if an application cannot obtain a token.
    pub token: Option<BestToken>,
    /// The advice to protect data with the system's own check (`lock-key`), if it has one.
    pub own_store_advice: &'static str,
    /// Whether a write to its own store checks the lock in a Lua script.
    pub runs_lua_scripts: bool,
    /// The service settings that make the system's own check reliable.
    pub own_store_settings: &'static [KeywordSetting],
    /// The service settings that keep clients' clocks out of the expiry.
    pub server_clock_settings: &'static [KeywordSetting],
    /// The name of the value that compare-and-set compares.
    pub version: &'static str,
    /// A sentence that qualifies an unlimited tolerance with limits the experiments do not reach.
    pub tolerance_limits: Option<&'static str>,
    /// Whether the service deliberately lets a lease last for twice its TTL.
    pub doubles_ttl: bool,
}

/// The most reliable source of fencing tokens in a lock service.
#[derive(Clone, Copy, Debug)]
pub struct BestToken {
    /// A noun phrase for the token, or `None` if the system just calls it a token.
    pub name: Option<&'static str>,
    /// The service settings that select this source.
    pub settings: &'static [KeywordSetting],
}

/// A system-specific setting, set to one of its keywords.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct KeywordSetting {
    /// The setting's key.
    pub key: &'static str,
    pub(crate) keyword: &'static str,
}

impl Vocabulary {
    /// The textbook vocabulary.
    pub(crate) const DEFAULT: Self = Self {
        ttl: Some("TTL"),
        holder: "holder",
        successor: "successor",
        endpoint: None,
        renew: "Renew",
        can_check: true,
        token: Some(BestToken { name: None, settings: &[] }),
        own_store_advice: "Keep the data in the lock service's own store",
        runs_lua_scripts: false,
        own_store_settings: &[],
        server_clock_settings: &[],
        version: "version",
        tolerance_limits: None,
        doubles_ttl: false,
    };

    /// Returns the name of the TTL in Markdown, without an article.
    pub fn ttl_term(self) -> String {
        let name = self.ttl.unwrap_or("TTL");
        // A term such as "session timeout" is prose, but one such as `SessionTTL` is code.
        let is_identifier = name != "TTL" && !name.contains(' ');
        if is_identifier { format!("`{name}`") } else { name.to_owned() }
    }

    /// Returns the textbook vocabulary with a system-specific token.
    pub(super) const fn with_token(
        name: &'static str,
        settings: &'static [KeywordSetting],
    ) -> Self {
        Self { token: Some(BestToken { name: Some(name), settings }), ..Self::DEFAULT }
    }
}
