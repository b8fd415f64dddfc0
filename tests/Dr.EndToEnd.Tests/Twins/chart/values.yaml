# Each upgrade raises it, which changes some keys and drops others.
version: 1
# An upgrade without it deletes one object, creates two and changes the type of the Service.
site: ""
